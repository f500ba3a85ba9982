"""librdkafka in the client matrix. ClientProcess describes the protocol."""
import os
import sys
import threading

from confluent_kafka import Consumer, Producer

bootstrap, topic = sys.argv[1:]
producer = Producer({"bootstrap.servers": bootstrap})
consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": topic, "auto.offset.reset": "earliest"})


def report(line):
    os.write(1, f"{line}\n".encode())


def delivered(error, record):
    report(f"failed {int(record.value())} {error}" if error else f"acked {int(record.value())}")


def consume():
    consumer.subscribe([topic])
    while True:
        producer.poll(0)
        record = consumer.poll(0.05)
        if record is not None:
            report(f"error {record.error()}" if record.error() else f"read {int(record.value())}")


threading.Thread(target=consume, daemon=True).start()
for number in map(str.strip, sys.stdin):
    producer.produce(topic, number, number, on_delivery=delivered)
