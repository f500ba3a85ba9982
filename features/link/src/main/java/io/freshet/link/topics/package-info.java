// SPDX-License-Identifier: Apache-2.0
/** What clients may do to linked topics: creation, partitions, configurations, and the deletion of topics and records. */
@NullMarked
package io.freshet.link.topics;

import org.jspecify.annotations.NullMarked;
