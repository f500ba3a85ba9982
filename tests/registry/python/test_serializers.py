# SPDX-License-Identifier: Apache-2.0
"""Sends records through the cluster with the serializers of confluent-kafka-python.

Serializers and deserializers have separate registry clients, so each deserializer must read the schema from a broker.
"""
import base64
import json
import os
import uuid

import pytest
from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from confluent_kafka.schema_registry import Schema, SchemaRegistryClient, header_schema_id_serializer, prefix_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.api.monitored_resource_pb2 import MonitoredResourceDescriptor
from google.protobuf import message_factory, text_format
from google.protobuf.descriptor_pb2 import FileDescriptorProto
from google.protobuf.descriptor_pool import DescriptorPool
from google.rpc.error_details_pb2 import QuotaFailure

CLUSTER = {"bootstrap.servers": os.environ["BROKERS"], "log_level": 4}
ID = {"name": "id", "type": "string"}
# The deserializers reject a payload of less than six bytes, even if the ID is in a header.
ORDER = {"id": "order-7"}
JSON = json.dumps({"title": "Order", "type": "object", "properties": {"id": {"type": "string"}}})


def registry():
    return SchemaRegistryClient({"url": os.environ["SR_URL"]})


def avro(*fields):
    return json.dumps({"type": "record", "name": "Order", "fields": fields})


def protobuf(message):
    return (
        lambda conf: ProtobufSerializer(type(message), registry(), conf),
        lambda: ProtobufDeserializer(type(message), {}, registry()),
        message,
    )


# A function that creates the serializer, one that creates the deserializer, and a value.
FORMATS = {
    "avro": (lambda conf: AvroSerializer(registry(), avro(ID), conf=conf), lambda: AvroDeserializer(registry()), ORDER),
    "json": (
        lambda conf: JSONSerializer(JSON, registry(), conf=conf),
        lambda: JSONDeserializer(None, schema_registry_client=registry()),
        ORDER,
    ),
    "protobuf-nested": protobuf(QuotaFailure.Violation(subject="orders")),
    "protobuf-imports": protobuf(MonitoredResourceDescriptor(name="orders", labels=[{"key": "zone"}])),
}


@pytest.fixture
def topic():
    name = f"orders-{uuid.uuid4()}"
    admin = AdminClient(CLUSTER)
    admin.create_topics([NewTopic(name, 1)])[name].result()
    return name


def send(topic, serializer, value):
    """Produces the value to the empty topic, and returns the consumed record."""
    headers = []
    payload = serializer(value, SerializationContext(topic, MessageField.VALUE, headers))
    producer = Producer(CLUSTER)
    producer.produce(topic, payload, headers=headers, partition=0)
    assert producer.flush(60) == 0
    consumer = Consumer({**CLUSTER, "group.id": topic, "enable.auto.commit": False})
    try:
        consumer.assign([TopicPartition(topic, 0, OFFSET_BEGINNING)])
        record = consumer.poll(60)
        assert record is not None and record.error() is None
        return record
    finally:
        consumer.close()


def read(record, deserializer):
    return deserializer(record.value(), SerializationContext(record.topic(), MessageField.VALUE, record.headers()))


@pytest.mark.parametrize("name", FORMATS)
def test_id_in_header(topic, name):
    serializer, deserializer, value = FORMATS[name]
    record = send(topic, serializer({"schema.id.serializer": header_schema_id_serializer}), value)

    guid = uuid.UUID(registry().get_latest_version(f"{topic}-value").guid)
    assert dict(record.headers())["__value_schema_id"][:17] == b"\1" + guid.bytes
    assert read(record, deserializer()) == value


# With use.latest.version, the Protobuf serializer cannot find a nested message.
@pytest.mark.parametrize("name", ["avro", "json", "protobuf-imports"])
@pytest.mark.parametrize("id_serializer", [prefix_schema_id_serializer, header_schema_id_serializer], ids=["prefix", "header"])
@pytest.mark.parametrize("latest", [False, True], ids=["lookup", "latest"])
def test_schema_registered_in_advance(topic, name, id_serializer, latest):
    serializer, deserializer, value = FORMATS[name]
    serializer({})(value, SerializationContext(topic, MessageField.VALUE))
    conf = {"auto.register.schemas": False, "use.latest.version": latest, "schema.id.serializer": id_serializer}

    assert read(send(topic, serializer(conf), value), deserializer()) == value
    assert registry().get_versions(f"{topic}-value") == [1]


def test_old_record_is_read_with_the_latest_schema(topic):
    record = send(topic, AvroSerializer(registry(), avro(ID)), ORDER)
    registry().register_schema(f"{topic}-value", Schema(avro(ID, {"name": "note", "type": "string", "default": "none"}), "AVRO"))

    assert read(record, AvroDeserializer(registry(), conf={"use.latest.version": True})) == {**ORDER, "note": "none"}


@pytest.mark.parametrize("name", ["protobuf-nested", "protobuf-imports"])
def test_descriptor_and_text_have_one_id(topic, name):
    serializer, _, value = FORMATS[name]
    serializer({})(value, SerializationContext(topic, MessageField.VALUE))
    registered = registry().get_latest_version(f"{topic}-value")

    assert 'syntax = "proto3";' in registered.schema.schema_str
    assert registry().register_schema(f"{topic}-text", registered.schema) == registered.schema_id
    served = FileDescriptorProto.FromString(base64.b64decode(registry().get_schema(registered.schema_id, fmt="serialized").schema_str))
    assert [message.name for message in served.message_type] == list(value.DESCRIPTOR.file.message_types_by_name)


def test_index_of_a_message_that_follows_a_map(topic):
    text = 'syntax = "proto3"; message M { map<string, string> m = 1; message A {} message B {} }'
    compiled = """name: "m.proto" syntax: "proto3" message_type { name: "M"
        field { name: "m" number: 1 label: LABEL_REPEATED type: TYPE_MESSAGE type_name: ".M.MEntry" }
        nested_type { name: "MEntry" options { map_entry: true }
            field { name: "key" number: 1 label: LABEL_OPTIONAL type: TYPE_STRING }
            field { name: "value" number: 2 label: LABEL_OPTIONAL type: TYPE_STRING } }
        nested_type { name: "A" } nested_type { name: "B" } }"""
    pool = DescriptorPool()
    pool.AddSerializedFile(text_format.Parse(compiled, FileDescriptorProto()).SerializeToString())
    nested = message_factory.GetMessageClass(pool.FindMessageTypeByName("M.A"))
    registry().register_schema(f"{topic}-value", Schema(text, "PROTOBUF"))

    payload = ProtobufSerializer(nested, registry(), {})(nested(), SerializationContext(topic, MessageField.VALUE))

    schema = registry().get_schema(int.from_bytes(payload[1:5], "big"), fmt="serialized")
    count, outer, inner = (byte // 2 for byte in payload[5:8])
    assert count == 2
    assert FileDescriptorProto.FromString(base64.b64decode(schema.schema_str)).message_type[outer].nested_type[inner].name == "A"
