// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

/**
 * The current settings of a relay.
 *
 * @param isStrict whether messages never go over the network
 * @param lingerMs the maximum time that a message waits for others
 */
public record RelayPolicy(boolean isStrict, int lingerMs) {}
