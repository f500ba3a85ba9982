// SPDX-License-Identifier: Apache-2.0
/** Validation, identity and compatibility of Avro in the registry. */
@NullMarked
package io.freshet.schemas.registry.avro;

import org.jspecify.annotations.NullMarked;
