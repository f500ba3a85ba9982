// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.store;

import io.freshet.objectstore.ObjectStore;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.PositionOutputStream;

/** An object that is to be written. It is there, and durable, once its stream is closed. */
record StoredOutput(ObjectStore store, String location, String key) implements OutputFile {
    @Override
    public PositionOutputStream create() {
        if (toInputFile().exists()) {
            throw new AlreadyExistsException("File already exists: %s", location);
        }
        return createOrOverwrite();
    }

    @Override
    public PositionOutputStream createOrOverwrite() {
        return new UploadStream(store, key);
    }

    @Override
    public InputFile toInputFile() {
        return new StoredInput(store, location, key);
    }
}
