// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.outcome;

/**
 * A partition or coordinator whose requests keep failing.
 *
 * @param topic empty if the requests cannot be attributed to one
 * @param partition −1 if they cannot be attributed to one
 * @param what a sentence without its final period
 */
public record FailingPartition(String topic, int partition, String what) {}
