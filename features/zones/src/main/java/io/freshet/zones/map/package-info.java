// SPDX-License-Identifier: Apache-2.0
/** The zones of brokers and clients, and which broker serves a partition to a zone. */
@NullMarked
package io.freshet.zones.map;

import org.jspecify.annotations.NullMarked;
