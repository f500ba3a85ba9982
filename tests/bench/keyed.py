# SPDX-License-Identifier: Apache-2.0
"""keyed.py BOOTSTRAP TOPIC RECORDS_PER_SECOND SECONDS

Sends keyed 1 KiB records with librdkafka's defaults, and prints the median latency in ms after the first quarter.
"""
import os
import statistics
import sys
import time

from confluent_kafka import Producer

bootstrap, topic, rate, seconds = sys.argv[1], sys.argv[2], int(sys.argv[3]), int(sys.argv[4])
producer = Producer({"bootstrap.servers": bootstrap})
value = os.urandom(1024)
producer.produce(topic, value)
producer.flush(30)
latencies = []


def delivered(error, message):
    if error is None:
        latencies.append(1000 * message.latency())


began = time.monotonic()
for i in range(rate * seconds):
    while time.monotonic() < began + i / rate:
        time.sleep(0.001)
    producer.produce(topic, value, str(i), on_delivery=delivered)
    producer.poll(0)
producer.flush(30)
if len(latencies) < rate * seconds:
    sys.exit(f"Only {len(latencies)} of {rate * seconds} records were acknowledged")
print(statistics.median(latencies[len(latencies) // 4:]))
