"""aiokafka in the client matrix. ClientProcess describes the protocol."""
import asyncio
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer
from aiokafka.errors import KafkaError

bootstrap, topic = sys.argv[1:]


def report(number, error):
    print(f"failed {int(number)} {error!r}" if error else f"acked {int(number)}", flush=True)


async def consume():
    async with AIOKafkaConsumer(topic, bootstrap_servers=bootstrap, group_id=topic, auto_offset_reset="earliest") as consumer:
        while True:
            try:
                print("read", int((await consumer.getone()).value), flush=True)
            except KafkaError as error:
                print("error", repr(error), flush=True)


async def main():
    consuming = asyncio.create_task(consume())
    async with AIOKafkaProducer(bootstrap_servers=bootstrap) as producer:
        while number := (await asyncio.to_thread(sys.stdin.buffer.readline)).strip():
            try:
                delivery = await producer.send(topic, number, number)
                delivery.add_done_callback(lambda done, number=number: report(number, done.exception()))
            except KafkaError as error:
                report(number, error)
    consuming.cancel()


asyncio.run(main())
