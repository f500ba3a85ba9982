// SPDX-License-Identifier: Apache-2.0
/**
 * What the cluster costs a month: each broker measures its use ({@link io.freshet.broker.cost.UseMeter}), and {@link
 * io.freshet.broker.cost.Costs} turns the use of all brokers into money. Both are asked by background threads.
 */
@NullMarked
package io.freshet.broker.cost;

import org.jspecify.annotations.NullMarked;
