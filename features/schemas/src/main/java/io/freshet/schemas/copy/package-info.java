// SPDX-License-Identifier: Apache-2.0
/** Copies a schema registry into Freshet's through the REST API, for {@code freshet schemas import} and for links. It blocks. */
@NullMarked
package io.freshet.schemas.copy;

import org.jspecify.annotations.NullMarked;
