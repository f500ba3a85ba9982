// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import io.freshet.tables.engine.store.ConfinedFiles;
import java.util.HashMap;
import java.util.Map;
import org.apache.iceberg.LocationProviders;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.encryption.EncryptionManager;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;

/** The operations of a table with {@link ConfinedFiles}. New files go to the table's directory, even if its properties point elsewhere. */
record ConfinedOperations(TableOperations table, ConfinedFiles.Bounds bounds) implements TableOperations {
    @Override
    public TableMetadata current() {
        return table.current();
    }

    @Override
    public TableMetadata refresh() {
        return table.refresh();
    }

    @Override
    public void commit(TableMetadata base, TableMetadata metadata) {
        table.commit(base, metadata);
    }

    @Override
    public FileIO io() {
        return new ConfinedFiles(table.io(), bounds);
    }

    @Override
    public EncryptionManager encryption() {
        return table.encryption();
    }

    @Override
    public String metadataFileLocation(String fileName) {
        String location = table.metadataFileLocation(fileName);
        return bounds.isOwn(location) ? location : bounds.location() + "/metadata/" + fileName;
    }

    @Override
    public LocationProvider locationProvider() {
        Map<String, String> properties = new HashMap<>(current().properties());
        properties.remove(TableProperties.WRITE_LOCATION_PROVIDER_IMPL);
        properties
                .entrySet()
                .removeIf(property -> TableLocations.PATH_PROPERTIES.contains(property.getKey())
                        && !bounds.isOwn(property.getValue()));
        return LocationProviders.locationsFor(bounds.location(), properties);
    }

    @Override
    public TableOperations temp(TableMetadata uncommitted) {
        return new ConfinedOperations(table.temp(uncommitted), bounds);
    }

    @Override
    public long newSnapshotId() {
        return table.newSnapshotId();
    }

    @Override
    public boolean requireStrictCleanup() {
        return table.requireStrictCleanup();
    }
}
