// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

/** The latest failure to open, read or replay a partition. It explains error codes that come without a cause. */
public record LastFailure(Throwable cause, long atNs) {}
