// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import java.util.function.BiConsumer;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.LocationProvider;
import org.apache.iceberg.io.OutputFile;

/** A view of a table that reports each access of the test's thread to the catalog or a file, so that the test can fail it or act first. */
final class HookedTable implements TableOperations {
    enum Step {
        REFRESH,
        READ,
        WRITE,
        DELETE,
        COMMIT,
        RESPONSE
    }

    private final TableOperations real;
    private final Thread thread = Thread.currentThread();

    final Table table;
    BiConsumer<Step, String> hook = (step, location) -> {};

    HookedTable(Table real) {
        this.real = ((HasTableOperations) real).operations();
        table = new BaseTable(this, real.name());
    }

    private void at(Step step, String location) {
        if (Thread.currentThread().equals(thread)) {
            hook.accept(step, location);
        }
    }

    @Override
    public TableMetadata current() {
        return real.current();
    }

    @Override
    public TableMetadata refresh() {
        at(Step.REFRESH, "");
        return real.refresh();
    }

    @Override
    public void commit(TableMetadata base, TableMetadata metadata) {
        at(Step.COMMIT, "");
        real.commit(base, metadata);
        at(Step.RESPONSE, "");
    }

    @Override
    public FileIO io() {
        return new FileIO() {
            @Override
            public InputFile newInputFile(String location) {
                at(Step.READ, location);
                return real.io().newInputFile(location);
            }

            @Override
            public OutputFile newOutputFile(String location) {
                at(Step.WRITE, location);
                return real.io().newOutputFile(location);
            }

            @Override
            public void deleteFile(String location) {
                at(Step.DELETE, location);
                real.io().deleteFile(location);
            }
        };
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
