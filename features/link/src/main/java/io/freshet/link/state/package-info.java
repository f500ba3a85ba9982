// SPDX-License-Identifier: Apache-2.0
/** Links and linked topics, as the metadata quorum stores them. */
@NullMarked
package io.freshet.link.state;

import org.jspecify.annotations.NullMarked;
