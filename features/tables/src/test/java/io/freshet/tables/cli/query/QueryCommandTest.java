// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.rows.ColumnFormat;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class QueryCommandTest {
    private static final String TEXTS =
            "select * from (values (1, '=1+1', 'a\"b,\nc'), (-2, null, 'Zoë')) t(n, f, \"a b\")";

    @TempDir
    Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @BeforeEach
    void createTable() {
        try (Warehouse warehouse = Warehouse.create(directory)) {
            warehouse.openOrCreate(TableName.parse("topics.orders"), ColumnFormat.string, ColumnFormat.string);
        }
    }

    private int run(String... words) {
        List<String> all = new ArrayList<>(List.of("--warehouse", directory.toString()));
        all.addAll(List.of(words));
        return new CommandLine(new QueryCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(all.toArray(String[]::new));
    }

    @Test
    void peopleSeeATable() {
        assertThat(run(TEXTS)).isZero();
        assertThat(out.toString().lines())
                .containsExactly(" n  f     a b", " 1  =1+1  a\"b,\u240ac", "-2  null  Zoë", "(2 rows)");
    }

    @Test
    void spreadsheetsSeeTextsAsTexts() {
        assertThat(run("--output", "csv", TEXTS)).isZero();
        assertThat(out.toString())
                .isEqualTo("\ufeff\"n\",\"f\",\"a b\"\r\n1,\"'=1+1\",\"a\"\"b,\nc\"\r\n-2,,\"Zoë\"\r\n");
    }

    @Test
    void programsSeeJson() throws Exception {
        assertThat(run("--output", "json", "--limit", "1", TEXTS)).isZero();
        JsonNode rows = new ObjectMapper().readTree(out.toString());
        assertThat(rows).hasSize(1);
        assertThat(rows.get(0).get("n").asInt()).isEqualTo(1);
        assertThat(rows.get(0).get("a b").asText()).isEqualTo("a\"b,\nc");
        assertThat(err.toString()).contains("--limit 0");
    }

    @Test
    void codesReportWhatWentWrong() {
        assertThat(run("select * from orders")).isZero();
        assertThat(run("select x from orders")).isEqualTo(1);
        assertThat(run("select * from topics.order")).isEqualTo(1);
        assertThat(run("--as-of", "yesterday", "select 1")).isEqualTo(2);
        assertThat(err.toString())
                .contains("\"x\" not found", "Available tables: topics.orders", "2026-01-31T18:00:00Z");
    }
}
