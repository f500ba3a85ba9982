// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import java.io.File;
import org.apache.iceberg.Files;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.SeekableInputStream;

/** A local file that keeps the name by which it was asked for: the catalog compares names, letter by letter. */
record NamedInput(String location, InputFile file) implements InputFile {
    static NamedInput of(String location, File file) {
        return new NamedInput(location, Files.localInput(file));
    }

    @Override
    public long getLength() {
        return file.getLength();
    }

    @Override
    public SeekableInputStream newStream() {
        return file.newStream();
    }

    @Override
    public boolean exists() {
        return file.exists();
    }
}
