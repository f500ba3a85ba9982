// SPDX-License-Identifier: Apache-2.0
/** Follows everything of a link's source except its records: topics, configurations, group offsets, ACLs and quotas. */
@NullMarked
package io.freshet.link.follow;

import org.jspecify.annotations.NullMarked;
