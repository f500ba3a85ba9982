// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.api;

import io.freshet.common.runtime.OnDemandLibraries;

/** Implemented by the module {@code registry}, and found by ServiceLoader. */
public interface RegistryEngine {
    static RegistryEngine load() {
        return OnDemandLibraries.load(RegistryEngine.class, "serve the schema registry");
    }

    RegistryService open(RegistryHost host);
}
