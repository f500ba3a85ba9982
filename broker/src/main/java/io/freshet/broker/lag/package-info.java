// SPDX-License-Identifier: Apache-2.0
/**
 * Consumer group lag in records and in time: {@link io.freshet.broker.lag.GroupLags}. Queries may come from any thread and complete on
 * coordinator, read or inter-broker connection threads; nothing blocks.
 */
@NullMarked
package io.freshet.broker.lag;

import org.jspecify.annotations.NullMarked;
