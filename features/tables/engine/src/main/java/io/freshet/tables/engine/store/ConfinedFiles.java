// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.store;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.io.DelegateFileIO;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.SupportsBulkOperations;
import org.apache.iceberg.io.SupportsPrefixOperations;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file access of one table. It writes, lists and deletes only in the table's directory, whatever the table's metadata refers to. */
public final class ConfinedFiles implements DelegateFileIO {
    private static final long serialVersionUID = 1L;
    private static final Logger LOG = LoggerFactory.getLogger(ConfinedFiles.class);

    private final transient FileIO files;
    private final transient Bounds bounds;

    /** Which files belong to a table. */
    public interface Bounds {
        /** The location of the table. */
        String location();

        boolean isOwn(String file);

        /** Whether a file that is not the table's own can be read. May block. */
        boolean isReadable(String file);

        /** Why files in the table's directory may belong to something else; empty if none can. May block. */
        Optional<String> conflict();
    }

    /** Does not close {@code files}. */
    public ConfinedFiles(FileIO files, Bounds bounds) {
        this.files = files;
        this.bounds = bounds;
    }

    Optional<String> conflict() {
        return bounds.conflict();
    }

    @Override
    public InputFile newInputFile(String location) {
        return files.newInputFile(readable(location));
    }

    @Override
    public InputFile newInputFile(String location, long length) {
        return files.newInputFile(readable(location), length);
    }

    @Override
    public OutputFile newOutputFile(String location) {
        return files.newOutputFile(own(location));
    }

    @Override
    public void deleteFile(String location) {
        if (isDeletable(location)) {
            files.deleteFile(location);
        }
    }

    @Override
    public void deleteFiles(Iterable<String> locations) {
        List<String> own = new ArrayList<>();
        for (String location : locations) {
            if (isDeletable(location)) {
                own.add(location);
            }
        }
        if (files instanceof SupportsBulkOperations bulk) {
            bulk.deleteFiles(own);
        } else {
            own.forEach(files::deleteFile);
        }
    }

    @Override
    public Iterable<FileInfo> listPrefix(String prefix) {
        return files instanceof SupportsPrefixOperations listing
                ? listing.listPrefix(TableFiles.withSlash(own(prefix)))
                : List.of();
    }

    @Override
    public void deletePrefix(String prefix) {
        List<String> locations = new ArrayList<>();
        listPrefix(prefix).forEach(file -> locations.add(file.location()));
        deleteFiles(locations);
    }

    @Override
    public Map<String, String> properties() {
        return files.properties();
    }

    private boolean isDeletable(String location) {
        boolean isOwn = bounds.isOwn(location);
        if (!isOwn) {
            LOG.warn("Not deleting {} because it does not belong to the table at {}", location, bounds.location());
        }
        return isOwn;
    }

    private String readable(String location) {
        if (!bounds.isOwn(location) && !bounds.isReadable(location)) {
            throw outside(location);
        }
        return location;
    }

    private String own(String location) {
        if (!bounds.isOwn(location)) {
            throw outside(location);
        }
        return location;
    }

    private FreshetException outside(String location) {
        return new FreshetException(
                ErrorKind.INVALID,
                "The file " + location + " does not belong to the table at " + bounds.location()
                        + ". A table can use only files in its own directory; roll the table back, or drop it and publish it again");
    }
}
