// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.api;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.OnDemandLibraries;
import io.freshet.schemas.api.RegistryService.Response;

/** Sends GET requests to external schema registries. Implemented by the module {@code schema}, and found by ServiceLoader. */
public interface RegistryReaders {
    static RegistryReaders load() {
        return OnDemandLibraries.load(RegistryReaders.class, "read another schema registry");
    }

    Reader open(RegistryAddress address, Clock clock);

    /** Follows no redirects, and bounds the size and the time of each response. Thread-safe; it blocks. */
    interface Reader {
        /**
         * The body of the response is empty unless it is JSON. UNAVAILABLE, with a message without secrets, if there is no response.
         *
         * @param target the encoded path and query, below the registry's URL
         */
        Response get(String target);
    }
}
