// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.query;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * What a query asks for, as DuckDB understands it.
 *
 * @param tables paths of names, as they were written
 * @param wantsTables whether it is SHOW TABLES
 */
record ParsedQuery(Set<List<String>> tables, boolean wantsTables) {
    /** INVALID if it is not one query. */
    static ParsedQuery of(Connection duck, String sql) throws SQLException {
        JsonNode parsed = parse(duck, sql);
        if (parsed.path("error").asBoolean()) {
            if (parsed.path("error_type").asText().equals("parser")) {
                duck.prepareStatement(sql).close(); // reports the position
            }
            throw new FreshetException(
                    ErrorKind.INVALID, "Only queries are supported; start with SELECT, WITH, DESCRIBE or SHOW TABLES");
        }
        JsonNode statements = parsed.path("statements");
        if (statements.size() != 1) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    statements.isEmpty()
                            ? "The query is empty; enter a query such as \"select * from topics.orders\""
                            : "Found " + statements.size() + " queries; run one at a time");
        }
        Set<List<String>> tables = new LinkedHashSet<>();
        Set<String> parts = new HashSet<>();
        collect(statements, tables, parts);
        tables.removeIf(path -> path.size() == 1 && parts.contains(path.get(0).toLowerCase(Locale.ROOT)));
        boolean wantsTables = statements.findValuesAsText("table_name").equals(List.of("\"tables\""));
        return new ParsedQuery(tables, wantsTables);
    }

    private static JsonNode parse(Connection duck, String sql) throws SQLException {
        try (Statement statement = duck.createStatement();
                ResultSet row =
                        statement.executeQuery("SELECT CAST(json_serialize_sql(" + Sql.text(sql) + ") AS VARCHAR)")) {
            row.next();
            return new ObjectMapper().readTree(row.getString(1));
        } catch (JsonProcessingException e) {
            throw new FreshetException(
                    ErrorKind.INTERNAL, "The DuckDB parser returned invalid JSON: " + e.getMessage(), e);
        }
    }

    /** @param parts names that the query itself gives to parts of it (WITH) */
    private static void collect(JsonNode node, Set<List<String>> tables, Set<String> parts) {
        if (node.path("type").asText().equals("BASE_TABLE")) {
            List<String> path = new ArrayList<>();
            node.path("qualified_name").path("path").forEach(name -> path.add(name.asText()));
            tables.add(List.copyOf(path));
        }
        for (JsonNode part : node.path("cte_map").path("map")) {
            parts.add(part.path("key").asText().toLowerCase(Locale.ROOT));
        }
        for (JsonNode child : node) {
            collect(child, tables, parts);
        }
    }
}
