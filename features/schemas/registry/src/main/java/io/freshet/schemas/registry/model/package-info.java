// SPDX-License-Identifier: Apache-2.0
/** The values of the schema registry's API, its errors and its limits. */
@NullMarked
package io.freshet.schemas.registry.model;

import org.jspecify.annotations.NullMarked;
