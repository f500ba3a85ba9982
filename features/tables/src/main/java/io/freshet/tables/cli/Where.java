// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.command.http.HttpLogin;
import io.freshet.tables.engine.catalog.Warehouse;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where tables are; a broker of this machine is asked if nothing is said. */
public final class Where {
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

    public Where() {}

    /**
     * @param given null if the user says nothing
     * @param login for the listener
     */
    public static Warehouse open(@Nullable Where given, HttpLogin login) {
        if (given != null && given.warehouse != null) {
            return Warehouse.open(given.warehouse);
        }
        return Warehouse.of(Catalogs.at(address(given), login));
    }

    /** The HTTP listener, for tables that the cluster publishes. */
    static String address(@Nullable Where given) {
        return given == null || given.http == null ? InfoCommand.LOCAL : given.http;
    }
}
