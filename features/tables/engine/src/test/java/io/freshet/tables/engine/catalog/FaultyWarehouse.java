// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import io.freshet.common.runtime.Randomness;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.LocationProvider;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.jdbc.JdbcCatalog;
import org.apache.iceberg.jdbc.JdbcClientPool;

/** Warehouses with faults. */
public final class FaultyWarehouse {
    private FaultyWarehouse() {}

    /** What a process sees that is killed: nothing. */
    public static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    /** A warehouse whose process dies before its file operation number {@code operations}, from 0. */
    public static Warehouse dyingAfter(Path directory, int operations) {
        DyingFiles files = new DyingFiles(operations);
        return Warehouse.connect(directory, () -> new JdbcCatalog(ignored -> files, null, true));
    }

    /** A warehouse whose catalog applies each request, but loses the next response if {@code isResponseLost} is set. */
    public static Warehouse losingResponses(Path directory, AtomicBoolean isResponseLost) {
        return Warehouse.connect(
                directory,
                () -> new JdbcCatalog(
                        ignored -> new LocalFiles(), properties -> new LosingPool(properties, isResponseLost), true));
    }

    /** A warehouse with the brokers' own catalog, whose faults are those of {@code entries}. */
    public static Warehouse of(Path directory, MemoryCatalogStore entries) {
        return Warehouse.of(new QuorumCatalog(entries, new LocalFiles(), directory.toString(), Randomness.secure()));
    }

    /** A warehouse that records which files were read. */
    public static Warehouse noting(Path directory, Collection<String> read) {
        return Warehouse.connect(directory, () -> new JdbcCatalog(ignored -> new NotingFiles(read), null, true));
    }

    /** A warehouse so slow that {@code meanwhile} happens while each snapshot is written. */
    public static Warehouse overtaken(Path directory, Runnable meanwhile) {
        LocalFiles files = new LocalFiles() {
            @Override
            public OutputFile newOutputFile(String location) {
                if (location.contains("/snap-")) {
                    meanwhile.run();
                }
                return super.newOutputFile(location);
            }
        };
        return Warehouse.connect(directory, () -> new JdbcCatalog(ignored -> files, null, true));
    }

    /** A warehouse behind a proxy, which gets each commit and may send it to the catalog, hold it back or fail. */
    public static Warehouse proxied(Path directory, Consumer<Runnable> proxy) {
        return Warehouse.connect(directory, () -> new JdbcCatalog(ignored -> new LocalFiles(), null, true) {
            @Override
            protected TableOperations newTableOps(TableIdentifier name) {
                return new Proxied(super.newTableOps(name), proxy);
            }
        });
    }

    private record Proxied(TableOperations real, Consumer<Runnable> proxy) implements TableOperations {
        @Override
        public void commit(TableMetadata base, TableMetadata metadata) {
            proxy.accept(() -> real.commit(base, metadata));
        }

        @Override
        public TableMetadata current() {
            return real.current();
        }

        @Override
        public TableMetadata refresh() {
            return real.refresh();
        }

        @Override
        public FileIO io() {
            return real.io();
        }

        @Override
        public String metadataFileLocation(String fileName) {
            return real.metadataFileLocation(fileName);
        }

        @Override
        public LocationProvider locationProvider() {
            return real.locationProvider();
        }
    }

    private static final class NotingFiles extends LocalFiles {
        private final Collection<String> read;

        NotingFiles(Collection<String> read) {
            this.read = read;
        }

        @Override
        public InputFile newInputFile(String location) {
            read.add(location);
            return super.newInputFile(location);
        }
    }

    private static final class LosingPool extends JdbcClientPool {
        private final AtomicBoolean isResponseLost;

        LosingPool(Map<String, String> properties, AtomicBoolean isResponseLost) {
            super(properties.get("uri"), properties);
            this.isResponseLost = isResponseLost;
        }

        @Override
        public <R> R run(Action<R, Connection, SQLException> action) throws SQLException, InterruptedException {
            R response = super.run(action);
            // Only writes return a row count.
            if (response instanceof Integer && isResponseLost.getAndSet(false)) {
                throw new SQLTransientConnectionException("the answer was lost");
            }
            return response;
        }
    }

    private static final class DyingFiles implements FileIO {
        private final LocalFiles files = new LocalFiles();
        private int operations;

        DyingFiles(int operations) {
            this.operations = operations;
        }

        private synchronized void live() {
            if (operations <= 0) {
                throw new Killed();
            }
            operations--;
        }

        @Override
        public InputFile newInputFile(String location) {
            live();
            return files.newInputFile(location);
        }

        @Override
        public OutputFile newOutputFile(String location) {
            live();
            return files.newOutputFile(location);
        }

        @Override
        public void deleteFile(String location) {
            live();
            files.deleteFile(location);
        }
    }
}
