// SPDX-License-Identifier: Apache-2.0
/** The stored format of the registry: its records and indexes in the keys of a {@code RegistryStore}. Nothing here is thread-safe. */
@NullMarked
package io.freshet.schemas.registry.state;

import org.jspecify.annotations.NullMarked;
