// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

import io.freshet.tables.engine.catalog.TableName;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.iceberg.HistoryEntry;
import org.apache.iceberg.Table;
import org.jspecify.annotations.Nullable;

/** The last known state of a table, from its metadata alone. Used by one thread. */
final class TableWatch {
    private final TableName name;
    private final Function<TableName, Optional<Table>> catalog;
    private final Consumer<RuntimeException> onFailure;
    private Optional<TableView> view = Optional.empty();
    private @Nullable HistoryEntry seen;

    TableWatch(TableName name, Function<TableName, Optional<Table>> catalog, Consumer<RuntimeException> onFailure) {
        this.name = name;
        this.catalog = catalog;
        this.onFailure = onFailure;
    }

    /** Empty until the table has been found. It remains if the table is dropped or cannot be read. */
    Optional<TableView> view() {
        return view;
    }

    /** Reads the table, and returns the repairs since the previous read. Blocks. */
    List<Repair> refresh() {
        try {
            return catalog.apply(name).map(this::read).orElse(List.of());
        } catch (RuntimeException e) {
            onFailure.accept(e);
            return List.of();
        }
    }

    private List<Repair> read(Table table) {
        TableView now = TableView.of(table, view.flatMap(TableView::lettersLocation));
        if (now.hasDeadLetters() && now.lettersLocation().isEmpty()) {
            now = now.withLetters(catalog.apply(name.deadLetters()).map(Table::location));
        }
        List<Repair> repairs = view.isEmpty() ? List.of() : Repair.after(seen, table);
        List<HistoryEntry> log = table.history();
        seen = log.isEmpty() ? null : log.get(log.size() - 1);
        view = Optional.of(now);
        return repairs;
    }
}
