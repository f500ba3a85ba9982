// SPDX-License-Identifier: Apache-2.0
/** Finds the partitions and coordinators whose requests keep failing or hanging: {@link io.freshet.broker.outcome.RequestOutcomes}. */
@NullMarked
package io.freshet.broker.outcome;

import org.jspecify.annotations.NullMarked;
