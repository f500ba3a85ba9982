// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.registry;

/** A bug that is planted in the registry's store or beneath it, and that the simulation must find. */
enum RegistrySabotage {
    NONE,
    /** The bucket ignores the condition of a put-if-absent. */
    PUT_OVERWRITES,
    /** A put succeeds without a write. */
    PUT_IS_SKIPPED,
    /** The listing for the roll-forward is empty. */
    NO_ROLL_FORWARD,
    /** The writer that loses a race reports success. */
    CONFLICT_IS_SUCCESS,
    /** A broker catches up without a barrier. */
    NO_BARRIER
}
