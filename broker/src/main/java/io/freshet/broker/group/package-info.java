// SPDX-License-Identifier: Apache-2.0
/**
 * Runs Kafka's group coordinator on the partitions of {@code __consumer_offsets} that this broker leads.
 * {@link io.freshet.broker.group.GroupCoordination} is the entry point; the coordinator runs on its own threads.
 */
@NullMarked
package io.freshet.broker.group;

import org.jspecify.annotations.NullMarked;
