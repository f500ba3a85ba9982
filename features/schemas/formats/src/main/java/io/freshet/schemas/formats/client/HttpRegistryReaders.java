// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.schemas.api.RegistryAddress;
import io.freshet.schemas.api.RegistryReaders;
import io.freshet.schemas.api.RegistryService.Response;
import java.time.Duration;

/** Offers this package's HTTP client and credentials to code that copies a registry. Stateless. */
public final class HttpRegistryReaders implements RegistryReaders {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int UNAUTHORIZED = 401;

    @Override
    public Reader open(RegistryAddress address, Clock clock) {
        RegistryCredentials credentials = new RegistryCredentials(address, clock);
        return target -> {
            try {
                RegistryHttp.Response response =
                        RegistryHttp.get(address.url(), target, credentials.headers(TIMEOUT), TIMEOUT);
                if (response.status() == UNAUTHORIZED) {
                    credentials.rejected();
                }
                return new Response(response.status(), response.body().toString());
            } catch (RegistryHttp.Failure e) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE, "The schema registry at " + address + " " + e.getMessage(), e);
            }
        };
    }
}
