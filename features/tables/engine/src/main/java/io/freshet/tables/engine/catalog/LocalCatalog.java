// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.iceberg.jdbc.JdbcCatalog;
import org.apache.iceberg.jdbc.UncheckedSQLException;

/** Opens the SQLite catalog of a warehouse in a local directory. */
final class LocalCatalog {
    /** Under this name other engines find the tables in the file. */
    static final String NAME = "freshet";

    static final String FILE = "catalog.db";
    private static final String BUSY_TIMEOUT_MS = "30000";
    private static final int OPEN_ATTEMPTS = 5;

    private LocalCatalog() {}

    static JdbcCatalog connect(Path directory, Supplier<JdbcCatalog> catalogs) {
        Map<String, String> properties = Map.of(
                "uri",
                "jdbc:sqlite:" + directory.resolve(FILE),
                "warehouse",
                LocalFiles.location(directory),
                "jdbc.schema-version",
                "V1",
                "unique-table-location",
                "true",
                "jdbc.busy_timeout",
                BUSY_TIMEOUT_MS);
        for (int attempt = 1; ; attempt++) {
            JdbcCatalog catalog = catalogs.get();
            try {
                catalog.initialize(NAME, properties);
                return catalog;
            } catch (UncheckedSQLException e) {
                catalog.close();
                // Another process may have made the catalog's tables at the same moment.
                if (attempt == OPEN_ATTEMPTS) {
                    throw new FreshetException(
                            ErrorKind.UNAVAILABLE,
                            "Cannot open the catalog " + directory.resolve(FILE) + ": " + reason(e)
                                    + "; check that it is a SQLite file on a local disk and that this user can write "
                                    + "to it",
                            e);
                }
            }
        }
    }

    private static String reason(Throwable error) {
        Throwable cause = error.getCause();
        return String.valueOf((cause == null ? error : cause).getMessage());
    }
}
