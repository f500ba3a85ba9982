// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.command.http.HttpAuthenticationOptions;
import io.freshet.tables.engine.catalog.Warehouse;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that locate the tables. The default is to query a broker on this machine. */
public final class TableLocationOptions {
    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            description =
                    "The HTTP listener of any broker, for tables that the cluster publishes (default: localhost:8080).")
    @Nullable
    String http;

    @Option(
            names = "--warehouse",
            paramLabel = "DIR",
            description = "The warehouse directory of freshet table publish.")
    @Nullable
    Path warehouse;

    public TableLocationOptions() {}

    /**
     * @param given null if the user specified none of these options
     * @param authentication the credentials for the listener
     */
    public static Warehouse open(@Nullable TableLocationOptions given, HttpAuthenticationOptions authentication) {
        if (given != null && given.warehouse != null) {
            return Warehouse.open(given.warehouse);
        }
        return Warehouse.of(Catalogs.at(address(given), authentication));
    }

    /** The HTTP listener, for tables that the cluster publishes. */
    static String address(@Nullable TableLocationOptions given) {
        return given == null || given.http == null ? InfoCommand.LOCAL : given.http;
    }
}
