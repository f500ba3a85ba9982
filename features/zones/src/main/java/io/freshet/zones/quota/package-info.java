// SPDX-License-Identifier: Apache-2.0
/** Applies each owner's client quotas to what its proxies serve. Any thread. */
@NullMarked
package io.freshet.zones.quota;

import org.jspecify.annotations.NullMarked;
