// SPDX-License-Identifier: Apache-2.0
/** The registry of a node's health checks, and the problems that they return. */
@NullMarked
package io.freshet.broker.health;

import org.jspecify.annotations.NullMarked;
