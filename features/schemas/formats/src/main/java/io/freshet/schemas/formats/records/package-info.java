// SPDX-License-Identifier: Apache-2.0
/** Decodes and validates records against the schemas of a registry. */
@NullMarked
package io.freshet.schemas.formats.records;

import org.jspecify.annotations.NullMarked;
