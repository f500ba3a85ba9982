"""kafka-python 2.2 or newer: commits, aborts, offsets in transactions, fencing. Usage: kafka_python_transactions.py BOOTSTRAP"""
import sys
import time
import uuid

from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, OffsetAndMetadata, TopicPartition
from kafka.admin import NewTopic
from kafka.errors import KafkaError

bootstrap = sys.argv[1]
run = "kafka-python-" + uuid.uuid4().hex[:8]
partitions = [TopicPartition(run, p) for p in range(2)]
admin = KafkaAdminClient(bootstrap_servers=bootstrap)
admin.create_topics([NewTopic(run, 2, 1)])


def new_producer():
    made = KafkaProducer(bootstrap_servers=bootstrap, transactional_id=run)
    made.init_transactions()
    return made


def write(producer, number):
    producer.begin_transaction()
    for partition in range(2):
        producer.send(run, str(number).encode(), partition=partition).get(60)
    producer.send_offsets_to_transaction({partitions[0]: OffsetAndMetadata(number, "", -1)}, run)


first = new_producer()
for number in range(9):
    write(first, number)
    if number % 3 == 2:
        first.abort_transaction()
    else:
        first.commit_transaction()
write(first, 9)
second = new_producer()
try:
    first.commit_transaction()
    raise AssertionError("a fenced producer has committed")
except KafkaError as error:
    print("ok fenced:", type(error).__name__)
assert admin.list_consumer_group_offsets(run)[partitions[0]].offset == 7
write(second, 10)
second.commit_transaction()

consumer = KafkaConsumer(bootstrap_servers=bootstrap, isolation_level="read_committed", auto_offset_reset="earliest")
consumer.assign(partitions)
seen = {partition: [] for partition in partitions}
deadline = time.monotonic() + 60
while not all(10 in numbers for numbers in seen.values()) and time.monotonic() < deadline:
    for partition, records in consumer.poll(1000).items():
        seen[partition] += [int(record.value) for record in records]
assert list(seen.values()) == [[0, 1, 3, 4, 6, 7, 10]] * 2, seen
print("kafka-python passed")
