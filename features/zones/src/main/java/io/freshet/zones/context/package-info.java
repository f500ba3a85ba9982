// SPDX-License-Identifier: Apache-2.0
/** What the parts of the zones feature share. */
@NullMarked
package io.freshet.zones.context;

import org.jspecify.annotations.NullMarked;
