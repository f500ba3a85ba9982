// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.readers;

import static io.freshet.tables.engine.readers.EngineSupport.Level.DOCUMENTED;
import static io.freshet.tables.engine.readers.EngineSupport.Level.TESTED;
import static io.freshet.tables.engine.readers.EngineSupport.Level.UNABLE;
import static io.freshet.tables.engine.readers.EngineSupport.Level.UNKNOWN;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What one query engine reads. {@code docs/guides/table-upserts.md} has the same matrix.
 *
 * @param plain tables of format version 2 without deletes
 * @param version3 tables of format version 3, including deletion vectors
 * @param variant tables that have a variant column, or had one in a schema that they still keep
 */
record EngineSupport(String name, Level plain, Level equality, Level positions, Level version3, Level variant) {
    static final List<EngineSupport> ALL = List.of(
            new EngineSupport("freshet query", TESTED, TESTED, TESTED, TESTED, TESTED),
            new EngineSupport("Spark", TESTED, TESTED, TESTED, TESTED, TESTED),
            new EngineSupport("PyIceberg", TESTED, UNABLE, TESTED, TESTED, UNABLE),
            new EngineSupport("Polars", TESTED, UNABLE, UNABLE, TESTED, UNABLE),
            new EngineSupport("Trino", TESTED, TESTED, DOCUMENTED, UNKNOWN, UNKNOWN),
            new EngineSupport("ClickHouse (if the columns never changed)", TESTED, UNABLE, TESTED, UNABLE, UNABLE),
            new EngineSupport("DuckDB", DOCUMENTED, DOCUMENTED, DOCUMENTED, DOCUMENTED, UNKNOWN),
            new EngineSupport("Snowflake", DOCUMENTED, UNABLE, DOCUMENTED, DOCUMENTED, DOCUMENTED),
            new EngineSupport("Databricks", DOCUMENTED, UNABLE, UNABLE, DOCUMENTED, DOCUMENTED),
            new EngineSupport("Athena", DOCUMENTED, DOCUMENTED, DOCUMENTED, UNABLE, UNABLE),
            new EngineSupport("Redshift", DOCUMENTED, UNKNOWN, DOCUMENTED, DOCUMENTED, UNKNOWN));

    /** From best to worst. */
    enum Level {
        TESTED,
        DOCUMENTED,
        UNKNOWN,
        UNABLE
    }

    /** The names of the engines whose worst level for this format version, these columns and these deletes is {@code level}. */
    static List<String> at(Level level, int formatVersion, boolean hasVariants, Set<DeleteKind> deletes) {
        return ALL.stream()
                .filter(engine -> engine.level(formatVersion, hasVariants, deletes) == level)
                .map(EngineSupport::name)
                .toList();
    }

    private Level level(int formatVersion, boolean hasVariants, Set<DeleteKind> deletes) {
        return Stream.concat(
                        Stream.of(formatVersion < 3 ? plain : version3, hasVariants ? variant : TESTED),
                        deletes.stream().map(this::level))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    private Level level(DeleteKind kind) {
        return switch (kind) {
            case EQUALITY -> equality;
            case POSITIONS -> positions;
            case VECTORS -> version3;
        };
    }
}
