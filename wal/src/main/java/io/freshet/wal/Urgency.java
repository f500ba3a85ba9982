// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal;

/** Whether a client waits for the entries that it has appended. */
public enum Urgency {
    /** The client keeps up at any latency, or nothing is known about it. */
    NONE,
    /** The client waits for them, but related entries may follow within a few milliseconds. */
    AWAITED,
    /** The client sends nothing more until they are durable, and is then expected to continue. */
    BLOCKED
}
