// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rest;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.api.CatalogPermissions;
import io.freshet.tables.api.CatalogPermissions.Action;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.catalog.TableLocations;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.TopicBinding;
import io.freshet.tables.engine.catalog.Warehouse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.NoSuchTableException;

/**
 * Authorizes one request's operations on tables. A table uses the ACLs of a topic only if the topic's settings refer to it and the table is
 * bound to that topic's ID, or does not exist yet. Any other table uses the ACLs of a topic named {@code NAMESPACE.TABLE}. If it is still
 * bound to a topic, that topic's ACLs must allow the operation too, so a table never becomes more accessible than its topic. Calls block.
 */
final class TableAuthorization {
    private final Warehouse warehouse;
    private final CatalogPermissions permissions;
    private final Map<String, List<TopicTable>> topicsByTable;
    private final Map<TableIdentifier, Stored> loaded = new HashMap<>();

    /**
     * What a table's metadata records about its topic.
     *
     * @param isFree whether a topic can take the name, because the table does not exist or is unclaimed
     * @param owners the configured topics that may use the table
     */
    private record Stored(boolean isFree, List<TopicTable> owners, Optional<TopicBinding> binding) {}

    TableAuthorization(Warehouse warehouse, CatalogPermissions permissions) {
        this.warehouse = warehouse;
        this.permissions = permissions;
        this.topicsByTable =
                permissions.topics().stream().collect(Collectors.groupingBy(topic -> spelled(topic.tableName())));
    }

    /** DENIED without the permission. {@code WRITE} stands for any commit to an existing table. */
    void require(Action action, TableIdentifier table) {
        Optional<TopicTable> owner = decidingTopic(action, table);
        permissions.require(
                owner.isPresent() ? onTopic(action) : action,
                owner.map(TopicTable::topic).orElse(table.toString()));
        if (action != Action.CREATE) {
            formerTopic(action, table).ifPresent(topic -> requireOnFormerTopic(action, table, topic));
        }
    }

    /** The denial omits the topic's name, which the caller may not be allowed to see. */
    private void requireOnFormerTopic(Action action, TableIdentifier table, String topic) {
        if (topic.isEmpty()) {
            permissions.requireOperator();
            return;
        }
        try {
            permissions.require(onTopic(action), topic);
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.DENIED) {
                throw e;
            }
            throw new FreshetException(
                    ErrorKind.DENIED,
                    "The table " + table + " requires the " + onTopic(action) + " permission on the topic that was"
                            + " published to it; see docs/guides/http-security.md#catalog-permissions");
        }
    }

    /** The broker's access allows reading, writing and deleting the table's files. */
    void requireFileAccess(TableIdentifier table) {
        permissions.requireFileAccess(
                decidingTopic(Action.READ, table).map(TopicTable::topic).orElse(table.toString()));
        permissions.requireOperator();
        require(Action.READ, table);
        require(Action.WRITE, table);
    }

    /** A name that the settings of a visible topic contain reveals nothing, so a listing does not load such tables. */
    boolean isVisible(TableIdentifier table) {
        Optional<TopicTable> owner = decidingTopic(Action.DESCRIBE, table);
        if (!permissions.allows(Action.DESCRIBE, owner.map(TopicTable::topic).orElse(table.toString()))) {
            return false;
        }
        return candidates(table).stream().anyMatch(topic -> permissions.allows(Action.DESCRIBE, topic.topic()))
                || formerTopic(Action.DESCRIBE, table)
                        .map(topic ->
                                topic.isEmpty() ? permissions.isOperator() : permissions.allows(Action.DESCRIBE, topic))
                        .orElse(true);
    }

    /**
     * The topic that the table is bound to, if that topic no longer refers to it. The name is empty if it is unknown: the metadata may be
     * damaged, and an operator must still be able to drop the table.
     */
    private Optional<String> formerTopic(Action action, TableIdentifier table) {
        if (permissions.allowsOnAllTopics(action)) {
            return Optional.empty();
        }
        try {
            Stored stored = stored(table);
            return stored.owners.isEmpty()
                    ? stored.binding
                            .map(this::currentName)
                            .or(() -> withoutSuffix(table)
                                    .flatMap(main -> stored(main).binding)
                                    .map(this::currentName))
                    : Optional.empty();
        } catch (RuntimeException e) {
            if (action == Action.DESCRIBE || (action == Action.DELETE && permissions.isOperator())) {
                return Optional.of("");
            }
            throw e;
        }
    }

    /** An undeleted topic can have another name. */
    private String currentName(TopicBinding binding) {
        return permissions.topics().stream()
                .filter(topic -> topic.topicId().equals(binding.topicId()))
                .map(TopicTable::topic)
                .findFirst()
                .orElse(binding.topic());
    }

    /** Changing a table's binding changes who can access it, so only an operator may. */
    void requireForBinding(TableMetadata base, TableMetadata next) {
        Optional<TopicBinding> before = TopicBinding.of(base);
        boolean isSame = before.equals(TopicBinding.of(next))
                && TopicBinding.isUnclaimed(base) == TopicBinding.isUnclaimed(next);
        boolean hasForeignSnapshot = next.snapshots().stream()
                .filter(snapshot -> base.snapshot(snapshot.snapshotId()) == null)
                .map(snapshot -> TopicBinding.in(snapshot.summary()).map(TopicBinding::topicId))
                .anyMatch(id -> id.isPresent() && !id.equals(before.map(TopicBinding::topicId)));
        if (!isSame || hasForeignSnapshot || (!next.location().equals(base.location()) && takesTopicFiles(next))) {
            permissions.requireOperator();
        }
    }

    /** The same for a new table: a rebuild takes the IDs of topics from their tables. */
    void requireForBinding(TableMetadata created) {
        if (TopicBinding.of(created).isPresent() || takesTopicFiles(created)) {
            permissions.requireOperator();
        }
    }

    /** A table can read and delete all files in its directory, including those that a topic's dropped table has left there. */
    private boolean takesTopicFiles(TableMetadata table) {
        TableLocations locations = warehouse.locations();
        return !permissions.isOperator()
                && locations.droppedTablesAt(table.location()).stream()
                        .map(file -> TableMetadataParser.read(locations.files().orElseThrow(), file))
                        .anyMatch(dropped -> TopicBinding.of(dropped).isPresent());
    }

    private static Action onTopic(Action action) {
        return action == Action.WRITE ? Action.ALTER : action;
    }

    /** The topics that are configured with this name for their table or its dead letters. */
    List<TopicTable> candidates(TableIdentifier table) {
        List<TopicTable> candidates = new ArrayList<>(topicsNaming(table));
        main(table).ifPresent(main -> candidates.addAll(topicsNaming(main)));
        return candidates;
    }

    /** Loads the table only if the decision depends on it. */
    private Optional<TopicTable> decidingTopic(Action action, TableIdentifier table) {
        List<TopicTable> candidates = candidates(table);
        boolean isAllowed = permissions.allows(action, table.toString());
        if (candidates.stream().allMatch(topic -> permissions.allows(onTopic(action), topic.topic()) == isAllowed)) {
            // A denial mentions a topic only if the table's name reveals it anyway.
            return candidates.stream()
                    .filter(TableAuthorization::hasDefaultName)
                    .findFirst();
        }
        return owner(table, candidates);
    }

    private Optional<TopicTable> owner(TableIdentifier table, List<TopicTable> candidates) {
        Stored stored = stored(table);
        if (!stored.isFree) {
            return candidates.stream().filter(stored.owners::contains).findFirst();
        }
        return main(table).flatMap(main -> owner(main, topicsNaming(main))).or(() -> firstInLine(topicsNaming(table)));
    }

    /** Of several topics that ask for an unbound name, the one that has it by default wins. */
    private static Optional<TopicTable> firstInLine(List<TopicTable> topics) {
        return topics.stream()
                .filter(topic -> topics.size() == 1 || hasDefaultName(topic))
                .findFirst();
    }

    private static boolean hasDefaultName(TopicTable topic) {
        return topic.tableName().equals(TableName.ofTopic(topic.topic()).toString());
    }

    private List<TopicTable> topicsNaming(TableIdentifier table) {
        boolean hasDots = table.name().contains(".")
                || Arrays.stream(table.namespace().levels()).anyMatch(level -> level.contains("."));
        return hasDots ? List.of() : topicsByTable.getOrDefault(spelled(table.toString()), List.of());
    }

    /** Names that the catalog spells alike refer to the same table. */
    String spelled(String name) {
        return Arrays.stream(name.split("\\.", -1))
                .map(warehouse.dialect()::spell)
                .collect(Collectors.joining("."));
    }

    private Optional<TableIdentifier> main(TableIdentifier table) {
        return withoutSuffix(table).filter(main -> !topicsNaming(main).isEmpty());
    }

    /** The table whose dead letters would have this name. */
    private static Optional<TableIdentifier> withoutSuffix(TableIdentifier table) {
        int length = table.name().length() - TableName.DEAD_LETTERS.length();
        return length > 0 && table.name().endsWith(TableName.DEAD_LETTERS)
                ? Optional.of(TableIdentifier.of(table.namespace(), table.name().substring(0, length)))
                : Optional.empty();
    }

    private Stored stored(TableIdentifier table) {
        return loaded.computeIfAbsent(table, this::load);
    }

    private Stored load(TableIdentifier table) {
        try {
            TableMetadata metadata = TopicBinding.metadata(warehouse.load(table));
            return new Stored(
                    TopicBinding.isUnclaimed(metadata),
                    candidates(table).stream()
                            .filter(topic -> new TopicBinding(topic.topic(), topic.topicId()).owns(metadata))
                            .toList(),
                    TopicBinding.of(metadata));
        } catch (NoSuchTableException e) {
            return new Stored(true, candidates(table), Optional.empty());
        }
    }
}
