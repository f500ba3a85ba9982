// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import io.freshet.common.runtime.Clock;
import java.io.Closeable;
import java.io.IOException;
import java.util.function.Supplier;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.rest.RESTCatalog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads tables from a REST catalog together with credentials for their files. Some catalogs reject the request if they cannot vend
 * credentials; the table is then loaded without it, and brokers use their own. Thread-safe.
 */
final class DelegatedAccess implements Closeable {
    /** The catalog property that adds the request for credentials. */
    static final String HEADER = "header.X-Iceberg-Access-Delegation";

    /** Nessie stops signing requests if only credentials are requested. */
    static final String MECHANISMS = "vended-credentials,remote-signing";

    private static final Logger LOG = LoggerFactory.getLogger(DelegatedAccess.class);

    private final Catalog plain;
    private final @Nullable Supplier<RESTCatalog> connector;
    private final Clock clock;
    private @Nullable RESTCatalog requesting;
    private volatile boolean hasLogged;

    /** @param connector opens the same catalog with {@link #HEADER}; null if the user has set that header */
    DelegatedAccess(Catalog plain, @Nullable Supplier<RESTCatalog> connector, Clock clock) {
        this.plain = plain;
        this.connector = connector;
        this.clock = clock;
    }

    /** The table, whose credentials are renewed while it is in use. Throws Iceberg's exceptions. */
    Table load(TableIdentifier name) {
        Table table = loadOnce(name);
        return table instanceof BaseTable base
                ? new BaseTable(
                        new RenewingOperations(base.operations(), () -> loadOnce(name), clock),
                        base.name(),
                        base.reporter())
                : table;
    }

    private Table loadOnce(TableIdentifier name) {
        if (connector == null) {
            return plain.loadTable(name);
        }
        try {
            return requesting(connector).loadTable(name);
        } catch (BadRequestException
                | ForbiddenException
                | IllegalArgumentException
                | UnsupportedOperationException e) {
            Table table = plain.loadTable(name);
            if (!hasLogged) {
                hasLogged = true;
                LOG.info(
                        "The catalog vends no credentials for {}; using those of the broker: {}", name, e.getMessage());
            }
            return table;
        }
    }

    private synchronized RESTCatalog requesting(Supplier<RESTCatalog> connect) {
        if (requesting == null) {
            requesting = connect.get();
        }
        return requesting;
    }

    @Override
    public synchronized void close() throws IOException {
        if (requesting != null) {
            requesting.close();
        }
    }
}
