# SPDX-License-Identifier: Apache-2.0
"""services.py BOOTSTRAP TOPIC RECORDS RECORDS_PER_SECOND

Twelve idempotent librdkafka producers send small keyed records at a fixed total throughput, and two consumer groups tail them.
Prints the p50 and p99 latency from send to receipt in ms after the first quarter, and the duration in seconds.
"""
import os
import statistics
import struct
import sys
import threading
import time

from confluent_kafka import OFFSET_END, Consumer, Producer, TopicPartition

PRODUCERS = 12
GROUPS = 2
TIMEOUT_S = 60

bootstrap, topic, records, rate = sys.argv[1], sys.argv[2], int(sys.argv[3]), int(sys.argv[4])
common = {"bootstrap.servers": bootstrap, "log_level": 4}
producers = [Producer({**common, "enable.idempotence": True}) for _ in range(PRODUCERS)]
partitions = [producer.list_topics(topic, TIMEOUT_S) for producer in producers][0].topics[topic].partitions
latencies = []


def tail(consumer):
    received = 0
    while received < records:
        message = consumer.poll(1)
        if message is not None and message.error() is None:
            latencies.append(1000 * (time.monotonic() - struct.unpack_from("d", message.value())[0]))
            received += 1
    consumer.close()


groups = []
for number in range(GROUPS):
    member = Consumer({**common, "group.id": f"services-{number}"})
    ends = [TopicPartition(topic, partition, OFFSET_END) for partition in partitions]
    member.assign(member.offsets_for_times(ends, TIMEOUT_S))
    groups.append(threading.Thread(target=tail, args=(member,), daemon=True))
    groups[-1].start()
padding = os.urandom(300)
began = time.monotonic()
for i in range(records):
    while time.monotonic() < began + i / rate:
        time.sleep(0.001)
    producer = producers[i % PRODUCERS]
    producer.produce(topic, struct.pack("d", time.monotonic()) + padding, str(i))
    producer.poll(0)
for producer in producers:
    producer.flush(TIMEOUT_S)
for group in groups:
    group.join(TIMEOUT_S)
if len(latencies) < GROUPS * records:
    sys.exit(f"Only {len(latencies)} of {GROUPS * records} records were received")
percentiles = statistics.quantiles(latencies[len(latencies) // 4:], n=100)
print(percentiles[49], percentiles[98], time.monotonic() - began)
