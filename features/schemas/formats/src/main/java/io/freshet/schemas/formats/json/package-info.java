// SPDX-License-Identifier: Apache-2.0
/** Parses JSON Schemas, resolves their references, and describes the values that they allow. */
@NullMarked
package io.freshet.schemas.formats.json;

import org.jspecify.annotations.NullMarked;
