// SPDX-License-Identifier: Apache-2.0
/** Validation, identity and compatibility of JSON Schema in the registry. */
@NullMarked
package io.freshet.schemas.registry.json;

import org.jspecify.annotations.NullMarked;
