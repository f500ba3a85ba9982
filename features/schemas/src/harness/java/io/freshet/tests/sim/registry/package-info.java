// SPDX-License-Identifier: Apache-2.0
/** The schema registry's store on the simulated quorum and object store. Start with {@code RegistrySimulation}. */
@NullMarked
package io.freshet.tests.sim.registry;

import org.jspecify.annotations.NullMarked;
