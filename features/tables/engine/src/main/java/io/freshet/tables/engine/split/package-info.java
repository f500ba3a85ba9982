// SPDX-License-Identifier: Apache-2.0

/** Splits the work of one commit among several writers, by Kafka partition. */
@NullMarked
package io.freshet.tables.engine.split;

import org.jspecify.annotations.NullMarked;
