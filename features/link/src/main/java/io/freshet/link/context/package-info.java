// SPDX-License-Identifier: Apache-2.0
/** What the parts of linking share, and their life cycle. */
@NullMarked
package io.freshet.link.context;

import org.jspecify.annotations.NullMarked;
