// SPDX-License-Identifier: Apache-2.0
/** Parses Avro schemas and reads Avro's binary encoding. */
@NullMarked
package io.freshet.schemas.formats.avro;

import org.jspecify.annotations.NullMarked;
