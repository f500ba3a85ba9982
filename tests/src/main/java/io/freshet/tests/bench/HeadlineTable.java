// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.time.LocalTime;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Collects the figures of {@link HeadlineBench} round by round and prints them as a Markdown table. Used by one thread. */
final class HeadlineTable {
    private static final String ABSENT = "-";

    private final Map<String, Row> rows = new LinkedHashMap<>();

    enum Column {
        KAFKA,
        BLOCK,
        REPLICATED,
        EXPRESS,
        S3
    }

    private record Row(int decimals, Map<Column, Samples> cells) {}

    /** Adds the value of the next round. */
    void add(Column column, String figure, int decimals, double value) {
        Samples single = new Samples();
        single.add(value);
        System.out.printf("%tT %s: %s: %s%n", LocalTime.now(), column, figure, single.text(decimals));
        row(figure, decimals).computeIfAbsent(column, key -> new Samples()).add(value);
    }

    /** Fixes the position of a row whose values arrive later. */
    void declare(String figure, int decimals) {
        row(figure, decimals);
    }

    /** Adds a row with the ratio of two others, for the columns that have both. */
    void addRatio(String figure, String dividend, String divisor) {
        Row above = rows.get(dividend);
        Row below = rows.get(divisor);
        if (above == null || below == null) {
            return;
        }
        above.cells.forEach((column, samples) -> {
            Samples other = below.cells.get(column);
            if (other != null) {
                row(figure, 2).put(column, samples.dividedBy(other));
            }
        });
    }

    private Map<Column, Samples> row(String figure, int decimals) {
        return rows.computeIfAbsent(figure, key -> new Row(decimals, new EnumMap<>(Column.class))).cells;
    }

    void print() {
        System.out.printf("%nMedian (minimum to maximum). Ratios are computed for each round.%n%n");
        System.out.println(
                "| Figure | Apache Kafka | Block WAL | Replicated WAL | Express WAL | S3 WAL | Block WAL / Kafka | Replicated WAL / Kafka |");
        System.out.println("|---|---|---|---|---|---|---|---|");
        rows.forEach((figure, row) -> {
            System.out.print("| " + figure + " |");
            for (Column column : Column.values()) {
                Samples samples = row.cells.get(column);
                System.out.print(" " + (samples == null ? ABSENT : samples.text(row.decimals)) + " |");
            }
            System.out.println(
                    " " + ratioToKafka(row, Column.BLOCK) + " | " + ratioToKafka(row, Column.REPLICATED) + " |");
        });
    }

    private static String ratioToKafka(Row row, Column column) {
        Samples kafka = row.cells.get(Column.KAFKA);
        Samples samples = row.cells.get(column);
        return kafka == null || samples == null
                ? ABSENT
                : samples.dividedBy(kafka).text(2);
    }
}
