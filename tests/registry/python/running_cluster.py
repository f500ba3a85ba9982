# SPDX-License-Identifier: Apache-2.0
"""A pytest plugin that runs the tests of confluent-kafka-python against the cluster in BROKERS and SR_URL."""
import os
import sys
from pathlib import Path
from types import SimpleNamespace

from confluent_kafka.schema_registry import AsyncSchemaRegistryClient

# The fixtures import a cluster launcher and the legacy Avro consumer. The schema registry tests use neither, so they are not installed.
sys.modules["trivup.clusters.KafkaCluster"] = SimpleNamespace(KafkaCluster=None)
sys.modules["confluent_kafka.avro"] = SimpleNamespace(AvroConsumer=object)


def pytest_collection_modifyitems(config, items):
    # The fixture for a running cluster has only the synchronous client.
    from tests.integration.cluster_fixture import ByoFixture

    ByoFixture.async_schema_registry = lambda self: AsyncSchemaRegistryClient({"url": os.environ["SR_URL"]})

    rows = [line.split(" | ") for line in (Path(__file__).parent.parent / "excluded-tests.txt").read_text().splitlines()]
    excluded = [item for item in items if any(row[0] == "python" and row[1] in item.name for row in rows)]
    config.hook.pytest_deselected(items=excluded)
    items[:] = [item for item in items if item not in excluded]
