// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.tables.api.LineageSettings;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.formats.SchemaIds;
import io.freshet.tables.engine.settings.RowSettings;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.ToLongFunction;

/** Writes the OpenLineage run events of one table. They contain names, offsets and counts, and never keys or values of records. */
final class RunEvents {
    /** The actual reason can quote a record. */
    private static final String FAILURE = "The table is paused; freshet table info shows the reason";

    enum Type {
        START,
        RUNNING,
        COMPLETE,
        FAIL
    }

    /**
     * What a run has committed so far.
     *
     * @param rows that it has written
     */
    record Run(UUID id, long rows, SchemaIds schemaIds) {}

    private final LineageSettings settings;
    private final TopicTable topic;
    private final TableName table;
    private final Datasets datasets;

    /** @param catalogType such as rest or glue */
    RunEvents(LineageSettings settings, String catalogType, TopicTable topic, TableName table) {
        this.settings = settings;
        this.topic = topic;
        this.table = table;
        datasets = new Datasets(settings, catalogType, topic.topic(), table);
    }

    /** @param view empty if the table does not exist */
    Event ofPublisher(Type type, long timeMs, Run run, Optional<TableView> view, Map<Integer, Offsets> offsets) {
        ObjectNode event = event(type, timeMs, run.id, table.toString(), "STREAMING");
        ObjectNode own = ownFacet(event, view.map(TableView::partitions).orElse(Map.of()), offsets);
        run.schemaIds.keys().forEach(own.putArray("keySchemaIds")::add);
        run.schemaIds.values().forEach(own.putArray("valueSchemaIds")::add);
        String subject = topic.settings().getOrDefault(RowSettings.SUBJECT, "").strip();
        if (!subject.isEmpty()) {
            own.put("valueSubject", subject);
        }
        if (type == Type.FAIL) {
            Facet.ERROR
                    .addTo(event.withObjectProperty("run"))
                    .put("message", FAILURE)
                    .put("programmingLanguage", "JAVA");
        }
        datasets.addTo(event, view);
        if (view.isPresent()) {
            Facet.STATISTICS.addTo((ObjectNode) event.get("outputs").get(0)).put("rowCount", run.rows);
        }
        return serialized(event);
    }

    /** The run's ID is the same on every broker that reports the repair. */
    Event ofRepair(Type type, Repair repair, TableView view) {
        String identity = topic.topicId() + "/" + repair.snapshotId() + "/" + repair.timeMs();
        UUID id = UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8));
        // Receivers order events by time.
        long timeMs = repair.timeMs() - (type == Type.START ? 1 : 0);
        ObjectNode event = event(type, timeMs, id, table + "." + repair.kind(), "BATCH");
        ownFacet(event, repair.progress(), repair.ranges());
        datasets.addTo(event, Optional.of(view.at(repair.snapshotId(), repair.progress())));
        return serialized(event);
    }

    private ObjectNode event(Type type, long timeMs, UUID runId, String name, String processingType) {
        ObjectNode event = JsonNodeFactory.instance
                .objectNode()
                .put("eventType", type.name())
                .put("eventTime", Instant.ofEpochMilli(timeMs).toString())
                .put("producer", Facet.PRODUCER)
                .put("schemaURL", Facet.SPECIFICATION + "#/$defs/RunEvent");
        event.putObject("run").put("runId", runId.toString());
        ObjectNode job =
                event.putObject("job").put("namespace", settings.jobNamespace()).put("name", name);
        Facet.JOB_TYPE
                .addTo(job)
                .put("processingType", processingType)
                .put("integration", "FRESHET")
                .put("jobType", "JOB");
        return event;
    }

    private ObjectNode ownFacet(
            ObjectNode event, Map<Integer, PartitionProgress> totals, Map<Integer, Offsets> offsets) {
        ObjectNode facet = Facet.OWN.addTo(event.withObjectProperty("run")).put("topicId", topic.topicId());
        ArrayNode ranges = facet.putArray("offsets");
        offsets.forEach((partition, range) -> ranges.addObject()
                .put("partition", partition)
                .put("from", range.from())
                .put("to", range.to()));
        return facet.put("deadLetters", sum(totals, PartitionProgress::deadLetters))
                .put("skipped", sum(totals, PartitionProgress::skipped))
                .put("lost", sum(totals, PartitionProgress::lost));
    }

    private static long sum(Map<Integer, PartitionProgress> partitions, ToLongFunction<PartitionProgress> count) {
        return partitions.values().stream().mapToLong(count).sum();
    }

    private Event serialized(ObjectNode event) {
        return new Event(table.toString(), event.toString().getBytes(StandardCharsets.UTF_8));
    }
}
