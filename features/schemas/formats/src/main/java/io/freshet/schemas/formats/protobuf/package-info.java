// SPDX-License-Identifier: Apache-2.0
/** Parses Protobuf schemas into descriptors. */
@NullMarked
package io.freshet.schemas.formats.protobuf;

import org.jspecify.annotations.NullMarked;
