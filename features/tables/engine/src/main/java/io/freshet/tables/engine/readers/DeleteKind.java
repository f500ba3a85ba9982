// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.readers;

import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileContent;
import org.apache.iceberg.FileFormat;

/** Iceberg's kinds of delete files. */
enum DeleteKind {
    EQUALITY("equality deletes"),
    POSITIONS("position deletes"),
    VECTORS("deletion vectors");

    private final String text;

    DeleteKind(String text) {
        this.text = text;
    }

    static DeleteKind of(DeleteFile file) {
        if (file.content() == FileContent.EQUALITY_DELETES) {
            return EQUALITY;
        }
        return file.format() == FileFormat.PUFFIN ? VECTORS : POSITIONS;
    }

    String text() {
        return text;
    }
}
