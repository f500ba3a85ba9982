// SPDX-License-Identifier: Apache-2.0
/** Cluster linking: copies topics from another Kafka cluster with the same offsets, and switches them over and back. */
@NullMarked
package io.freshet.link;

import org.jspecify.annotations.NullMarked;
