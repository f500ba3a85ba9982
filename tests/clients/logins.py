"""Writes one record with each login of a JSON list, and prints "NAME: written" or "NAME: " and what the client has said.

Usage: logins.py librdkafka|kafka-python LOGINS_JSON
"""
import json
import logging
import sys
import time

import confluent_kafka
import kafka
from kafka.sasl.oauth import AbstractTokenProvider

TOPIC = "logins"
TIMEOUT_S = 15


def librdkafka(login):
    said = []
    settings = {
        "bootstrap.servers": login["address"],
        "security.protocol": login["protocol"],
        "ssl.ca.location": login.get("ca"),
        "ssl.certificate.location": login.get("key"),
        "ssl.key.location": login.get("key"),
        "sasl.mechanism": login.get("mechanism"),
        "sasl.username": login.get("user"),
        "sasl.password": login.get("password"),
        "oauth_cb": (lambda _: (login["token"], time.time() + 300)) if "token" in login else None,
        "message.timeout.ms": TIMEOUT_S * 1000,
        "error_cb": said.append,
        "log_level": 0,
    }
    producer = confluent_kafka.Producer({key: value for key, value in settings.items() if value is not None})
    producer.produce(TOPIC, login["name"], on_delivery=lambda error, _: said.append(error or "written"))
    while not said:
        producer.poll(0.1)
    return said[0]


class Token(AbstractTokenProvider):
    def __init__(self, text):
        self.text = text

    def token(self):
        return self.text


class Complaints(logging.Handler):
    """kafka-python tells why a connection has failed in its log only."""

    def __init__(self):
        super().__init__(logging.WARNING)
        self.lines = set()

    def emit(self, record):
        self.lines.add(self.format(record))


def kafka_python(login):
    complaints = Complaints()
    logging.getLogger("kafka").handlers = [complaints]
    try:
        producer = kafka.KafkaProducer(
            bootstrap_servers=login["address"],
            security_protocol=login["protocol"],
            ssl_cafile=login.get("ca"),
            ssl_certfile=login.get("key"),
            ssl_keyfile=login.get("key"),
            sasl_mechanism=login.get("mechanism"),
            sasl_plain_username=login.get("user"),
            sasl_plain_password=login.get("password"),
            sasl_oauth_token_provider=Token(login.get("token")),
            api_version_auto_timeout_ms=5000,
            max_block_ms=TIMEOUT_S * 1000,
        )
        try:
            producer.send(TOPIC, login["name"].encode()).get(TIMEOUT_S)
        finally:
            producer.close(1)
        return "written"
    except (kafka.errors.KafkaError, OSError) as error:
        return f"{error!r} {sorted(complaints.lines)}"


client = {"librdkafka": librdkafka, "kafka-python": kafka_python}[sys.argv[1]]
for one in json.loads(sys.argv[2]):
    print(f"{one['name']}: {client(one)}", flush=True)
