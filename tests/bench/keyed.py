# SPDX-License-Identifier: Apache-2.0
"""keyed.py BOOTSTRAP TOPIC RECORDS MAX_RECORDS_PER_SECOND [KEY=VALUE...]

Sends keyed 1 KiB records with librdkafka's defaults, and prints the p50 and p99 latency in ms after the first quarter, and the duration in seconds.
The values are random bytes, or JSON if the settings enable compression.
"""
import json
import os
import random
import statistics
import sys
import time

from confluent_kafka import Producer

QUEUE_SIZE = 100_000  # the default of queue.buffering.max.messages
VALUES = 251

bootstrap, topic, records, rate = sys.argv[1], sys.argv[2], int(sys.argv[3]), int(sys.argv[4])
settings = dict(setting.split("=", 1) for setting in sys.argv[5:])
producer = Producer({"bootstrap.servers": bootstrap, **settings})


def order():
    items = [{"product": random.randrange(100_000), "quantity": random.randrange(10), "status": "shipped"} for _ in range(18)]
    return json.dumps(items).encode()[:1024].ljust(1024)


values = [order() if "compression.type" in settings else os.urandom(1024) for _ in range(VALUES)]
producer.produce(topic, values[0])
producer.flush(30)
latencies = []


def delivered(error, message):
    if error is None:
        latencies.append(1000 * message.latency())


began = time.monotonic()
for i in range(records):
    while time.monotonic() < began + i / rate:
        time.sleep(0.001)
    while len(producer) >= QUEUE_SIZE:
        producer.poll(1)
    producer.produce(topic, values[i % VALUES], str(i), on_delivery=delivered)
    producer.poll(0)
producer.flush(30)
duration = time.monotonic() - began
if len(latencies) < records:
    sys.exit(f"Only {len(latencies)} of {records} records were acknowledged")
percentiles = statistics.quantiles(latencies[len(latencies) // 4:], n=100)
print(percentiles[49], percentiles[98], duration)
