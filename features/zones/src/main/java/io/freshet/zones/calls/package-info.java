// SPDX-License-Identifier: Apache-2.0
/** Binary requests between brokers. */
@NullMarked
package io.freshet.zones.calls;

import org.jspecify.annotations.NullMarked;
