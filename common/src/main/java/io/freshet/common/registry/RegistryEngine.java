// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.registry;

/** Implemented by the module {@code registry}, and found by ServiceLoader. */
public interface RegistryEngine {
    RegistryService open(RegistryHost host);
}
