// SPDX-License-Identifier: Apache-2.0
/**
 * What the cluster costs a month: each broker measures its use ({@link io.freshet.cost.UsageMeter}), and {@link
 * io.freshet.cost.Costs} turns the use of all brokers into money. Both are asked by background threads.
 */
@NullMarked
package io.freshet.cost;

import org.jspecify.annotations.NullMarked;
