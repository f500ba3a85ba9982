// SPDX-License-Identifier: Apache-2.0
/** The configuration of zone routing. */
@NullMarked
package io.freshet.zones.config;

import org.jspecify.annotations.NullMarked;
