// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

/** The caller's side of a lookup that retries while the registry is unavailable. Called on the thread of the lookup. */
public interface RegistryWaits {
    /** Whether to stop retrying; the lookup then fails with UNAVAILABLE. */
    boolean isStopped();

    /** An attempt has failed, and another follows. {@code reason} is a sentence without secrets. */
    default void waiting(String reason) {}

    /** Whether the caller reports a lasting failure itself, so that the lookup need not log it. */
    default boolean reportsFailures() {
        return false;
    }

    /** The registry has responded after {@link #waiting}. */
    default void resumed() {}
}
