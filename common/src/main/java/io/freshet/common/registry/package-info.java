// SPDX-License-Identifier: Apache-2.0
/** The interfaces between a broker and the schema registry, whose libraries are loaded on first use. */
@NullMarked
package io.freshet.common.registry;

import org.jspecify.annotations.NullMarked;
