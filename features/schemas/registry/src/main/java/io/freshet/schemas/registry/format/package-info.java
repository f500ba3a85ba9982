// SPDX-License-Identifier: Apache-2.0
/** What the registry needs from a schema format. */
@NullMarked
package io.freshet.schemas.registry.format;

import org.jspecify.annotations.NullMarked;
