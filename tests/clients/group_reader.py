# SPDX-License-Identifier: Apache-2.0
"""Reads a topic in a librdkafka group until SIGTERM or the end of stdin, and prints the partition and offset of each record without a key.

Usage: group_reader.py BOOTSTRAP TOPIC GROUP PROTOCOL
"""
import os
import select
import signal
import sys

from confluent_kafka import Consumer


def write_line(text):
    """librdkafka's threads log to the same pipe. With PYTHONUNBUFFERED, print() writes a line in parts, and they could split it."""
    os.write(sys.stdout.fileno(), f"{text}\n".encode())


bootstrap, topic, group, protocol = sys.argv[1:]
consumer = Consumer({
    "bootstrap.servers": bootstrap,
    "group.id": group,
    "group.protocol": protocol,
    "auto.offset.reset": "latest",
    "auto.commit.interval.ms": 200,
    "topic.metadata.refresh.interval.ms": 1000,
    "topic.metadata.propagation.max.ms": 1000,
    "reconnect.backoff.max.ms": 1000,
})
signals = []
signal.signal(signal.SIGTERM, lambda number, frame: signals.append(number))
consumer.subscribe([topic])
while not signals and not select.select([sys.stdin], [], [], 0)[0]:
    record = consumer.poll(0.1)
    if record is None:
        continue
    if record.error():
        write_line(record.error())
    elif record.key() is None:
        write_line(f"{record.partition()} {record.offset()}")
consumer.close()
