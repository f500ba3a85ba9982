// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.membership;

/**
 * The heartbeat settings of a broker's session.
 *
 * @param intervalMs the interval between heartbeats
 * @param responseTimeoutMs the maximum time that a heartbeat without a response delays the next one
 */
public record MembershipConfig(int brokerId, long intervalMs, long responseTimeoutMs) {}
