// SPDX-License-Identifier: Apache-2.0
/** The interfaces between a broker and the schema code that is loaded on demand. */
@NullMarked
package io.freshet.schemas.api;

import org.jspecify.annotations.NullMarked;
