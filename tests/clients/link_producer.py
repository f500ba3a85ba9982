# SPDX-License-Identifier: Apache-2.0
"""An idempotent librdkafka producer that a test drives. Usage: link_producer.py BOOTSTRAP TOPIC

Each input line has PARTITION:VALUE pairs. The output line has their offsets. A record has -1 if its request timed out, and the
response to a later batch confirmed it. The program exits if a record fails.
"""
import sys

from confluent_kafka import Producer

producer = Producer({"bootstrap.servers": sys.argv[1], "enable.idempotence": True, "linger.ms": 0, "compression.type": "lz4",
                     "message.timeout.ms": 240000, "reconnect.backoff.max.ms": 500})
for line in sys.stdin:
    pairs = [pair.split(":") for pair in line.split()]
    offsets = [-1] * len(pairs)
    for index, (partition, value) in enumerate(pairs):
        def report(error, message, index=index):
            if error is not None:
                sys.exit(f"A record has failed: {error}")
            if message.offset() is not None:
                offsets[index] = message.offset()

        producer.produce(sys.argv[2], value.encode(), partition=int(partition), on_delivery=report)
    producer.flush()
    print(*offsets, flush=True)
