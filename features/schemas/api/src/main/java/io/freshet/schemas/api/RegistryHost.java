// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.api;

import io.freshet.common.registry.RegistryStore;
import io.freshet.common.runtime.Clock;
import io.micrometer.core.instrument.MeterRegistry;

/** What a broker offers to the schema registry. */
public record RegistryHost(RegistryStore store, SchemaUsers users, Clock clock, MeterRegistry meters) {}
