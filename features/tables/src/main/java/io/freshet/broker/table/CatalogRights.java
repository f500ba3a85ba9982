// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.table;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.http.HttpCall;
import io.freshet.broker.http.Permission;
import io.freshet.broker.http.Viewer;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.table.TopicTable;
import java.util.Iterator;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The permissions of catalog operations, in terms of Kafka ACLs. The table of a topic and its dead-letter table use the ACLs of that topic. Any
 * other table uses the ACLs of a topic named {@code NAMESPACE.TABLE}, whether or not it exists. Namespaces use the ACLs of the cluster.
 */
record CatalogRights(TableTopics topics, Access access) {
    private static final String DEAD_LETTERS = "__dlq";
    private static final char PART_SEPARATOR = '\u001f';

    /** Made by the first request that needs it. */
    private static final class Json {
        static final ObjectMapper MAPPER = new ObjectMapper();
    }

    /** Whether the catalog accepts changes at all; see {@code table.catalog.access}. */
    enum Access {
        READ,
        WRITE_IF_AUTHENTICATED,
        WRITE
    }

    /** Reading the table in the path. */
    Permission onTable(AclOperation operation) {
        return Permission.of(call -> require(call, operation, table(call)));
    }

    /** A change that needs {@code operation} on the cluster. */
    Permission onCluster(AclOperation operation) {
        return toChange(call -> call.viewer().requireCluster(operation));
    }

    Permission toCreate() {
        return toChange(call -> require(call, AclOperation.CREATE, namespace(call) + "." + text(body(call), "name")));
    }

    Permission toCommit() {
        return toChange(call -> {
            String table = table(call);
            AclOperation toAlter = topic(table).isPresent() ? AclOperation.ALTER : AclOperation.WRITE;
            require(call, createsTable(body(call)) ? AclOperation.CREATE : toAlter, table);
        });
    }

    Permission toDrop() {
        return toChange(call -> {
            require(call, AclOperation.DELETE, table(call));
            if (Boolean.parseBoolean(call.parameters().get("purgeRequested"))) {
                // A purge deletes every file that the table's metadata lists, and a writer of the table can list any
                // file.
                call.viewer().requireCluster(AclOperation.ALTER);
            }
        });
    }

    Permission toRename() {
        return toChange(call -> {
            JsonNode body = body(call);
            require(call, AclOperation.DELETE, named(body.path("source")));
            require(call, AclOperation.CREATE, named(body.path("destination")));
        });
    }

    private Permission toChange(Permission.Check acls) {
        return Permission.of(call -> {
            boolean isAuthenticated = call.viewer().caller() != null;
            if (access == Access.READ || (access == Access.WRITE_IF_AUTHENTICATED && !isAuthenticated)) {
                throw new FreshetException(
                        ErrorKind.DENIED,
                        "The catalog is read-only on this listener; " + FreshetKeys.TABLE_CATALOG_ACCESS
                                + "=write allows changes");
            }
            if (isAuthenticated) {
                acls.require(call);
            }
        });
    }

    /** Reads the type of each requirement as Iceberg's parser does: a direct field, in any case. */
    private static boolean createsTable(JsonNode commit) {
        for (JsonNode requirement : commit.path("requirements")) {
            if (requirement.path("type").asText().toLowerCase(Locale.ROOT).equals("assert-create")) {
                return true;
            }
        }
        return false;
    }

    /** As in Kafka, {@code Create} on the cluster allows creating any topic. */
    private void require(HttpCall call, AclOperation operation, String table) {
        if (operation == AclOperation.CREATE && call.viewer().seesCluster(operation)) {
            return;
        }
        call.viewer().require(operation, ResourceType.TOPIC, resource(table));
    }

    private static String namespace(HttpCall call) {
        return call.variable("namespace").replace(PART_SEPARATOR, '.');
    }

    private static String table(HttpCall call) {
        return namespace(call) + "." + call.variable("table");
    }

    private String resource(String table) {
        return topic(table).orElse(table);
    }

    private Optional<String> topic(String table) {
        String main = table.endsWith(DEAD_LETTERS) ? table.substring(0, table.length() - DEAD_LETTERS.length()) : table;
        return topics.all().stream()
                .filter(topic ->
                        topic.tableName().equals(table) || topic.tableName().equals(main))
                .map(TopicTable::topic)
                .findFirst();
    }

    /** A response that lists tables, without those that the viewer may not describe. */
    String visibleTables(Viewer viewer, String answer) {
        if (viewer.caller() == null) {
            return answer;
        }
        JsonNode list = read(answer);
        if (list.path("identifiers") instanceof ArrayNode tables) {
            for (Iterator<JsonNode> table = tables.iterator(); table.hasNext(); ) {
                if (!viewer.seesTopic(resource(named(table.next())))) {
                    table.remove();
                }
            }
        }
        return list.toString();
    }

    private static String named(JsonNode identifier) {
        StringJoiner name = new StringJoiner(".");
        identifier.path("namespace").forEach(part -> name.add(part.asText()));
        return name.add(text(identifier, "name")).toString();
    }

    private static String text(JsonNode node, String field) {
        if (!node.path(field).isTextual()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The request body does not identify a table: the field " + field + " is missing");
        }
        return node.path(field).asText();
    }

    private static JsonNode body(HttpCall call) {
        return read(call.request().text());
    }

    private static JsonNode read(String json) {
        try {
            return Json.MAPPER.readTree(json);
        } catch (JsonProcessingException e) {
            throw new FreshetException(
                    ErrorKind.INVALID, "The request body is not valid JSON: " + e.getOriginalMessage(), e);
        }
    }
}
