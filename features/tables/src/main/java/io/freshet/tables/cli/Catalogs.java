// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.command.http.HttpAuthenticationOptions;
import io.freshet.tables.engine.catalog.CatalogAddress;

/** How commands reach a cluster's catalog of tables. Apart from {@link HttpAuthenticationOptions}, since most commands run without the libraries of tables. */
public final class Catalogs {
    private Catalogs() {}

    /** @param address {@code host:port} of any broker's HTTP listener, or a URL */
    public static CatalogAddress at(String address, HttpAuthenticationOptions authentication) {
        return new CatalogAddress(address, authentication.headers(), authentication.tls());
    }
}
