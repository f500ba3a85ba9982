// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The steps that change settings or remove data, with their effects on the model. */
final class Changes {
    private static final List<String> DECLARATIONS = List.of(
            "price:decimal(18,2)",
            "quantity:double",
            "title:string",
            "items.price:decimal(18,2)",
            "tags:json",
            "customer.address:json");
    private static final List<String> PRIVATE_FIELDS = List.of("email", "customer.phone");

    private final Life life;
    private boolean isUpgraded;
    private boolean hasTransform;

    Changes(Life life) {
        this.life = life;
    }

    /** Declares one type, in the topic's settings or with a rewrite. */
    void declare() throws Exception {
        String declaration = life.oneOf(DECLARATIONS);
        String[] parts = declaration.split(":", 2);
        life.rules.declare(parts[0], parts[1], nextId());
        int way = life.random.nextInt(4);
        if (way == 0) {
            life.repairs.rewrite("--column-types", declaration);
            return;
        }
        life.table.set("table.column.types", declaration);
        LiveTable.patiently()
                .until(() -> life.table
                        .read()
                        .properties()
                        .path("freshet.column-types")
                        .asText()
                        .replace(" ", "")
                        .contains(declaration));
        if (way == 1) {
            life.repairs.rewrite();
        }
    }

    void arrange() throws Exception {
        boolean hasFields = life.plan.format().hasFields();
        if (life.random.nextBoolean()) {
            life.table.set("table.sort.by", hasFields ? life.oneOf(List.of("id desc", "user, id")) : "key");
            return;
        }
        String spec = hasFields ? life.oneOf(List.of("shard", "shard", "bucket(2, id)")) : "day(_kafka.timestamp)";
        hasTransform |= spec.contains("(");
        life.table.set("table.partition.by", spec);
    }

    void upgradeFormat() throws Exception {
        isUpgraded = true;
        life.table.set("table.format.version", "3");
    }

    void exclude() throws Exception {
        life.table.set(
                "table.exclude.fields", String.join(",", life.rules.exclude(life.oneOf(PRIVATE_FIELDS), nextId())));
    }

    /** Leaves a dead letter that a repair can turn into a row. The pauses ensure that the publisher has each setting in time. */
    void rejectMismatch() throws Exception {
        setWhilePaused("table.json.mismatches", "reject");
        life.model.set(Model.Fate.DEAD_LETTER, life.traffic.sendMismatch()::equals);
        life.table.awaitPublished();
        setWhilePaused("table.json.mismatches", "keep");
    }

    private void setWhilePaused(String key, String value) throws Exception {
        life.table.pause();
        life.table.set(key, value);
        life.table.run("resume");
    }

    /** PyIceberg writes neither format version 3 nor, without a native library, transformed partitions. */
    boolean canEraseRows() {
        return life.plan.formatVersion() == 2
                && !isUpgraded
                && !hasTransform
                && !life.model.rows().isEmpty();
    }

    void eraseRows() throws IOException {
        String key = life.oneOf(life.model.rows()).key();
        life.table.change("delete", life.plan.keyColumn(), key);
        life.model.erase(record -> record.key().equals(key));
    }

    void dropColumn() throws IOException {
        String path = life.oneOf(PRIVATE_FIELDS);
        if (life.table.read().schema().has(path)) {
            life.table.change("drop", path);
            life.rules.drop(path, nextId());
        }
    }

    void expireRows() throws Exception {
        life.table.set(
                "table.row.retention.ms", "" + Traffic.OLD_AGE.dividedBy(2).toMillis());
        life.traffic.send();
        life.table.awaitPublished();
        life.table.run("maintain");
        life.model.expireRows();
    }

    void deleteRecords() throws Exception {
        for (Map.Entry<Integer, Long> end : life.model.endOffsets().entrySet()) {
            long start = life.model.startOffset(end.getKey());
            long offset =
                    life.random.nextInt(3) == 0 ? end.getValue() : life.random.nextLong(start, end.getValue() + 1);
            life.table.deleteRecords(end.getKey(), offset);
            life.model.deleteRecords(end.getKey(), offset);
        }
    }

    private int nextId() {
        return life.model.records().size();
    }
}
