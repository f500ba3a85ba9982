// SPDX-License-Identifier: Apache-2.0
/** The server side of the Iceberg REST catalog. */
@NullMarked
package io.freshet.tables.engine.rest;

import org.jspecify.annotations.NullMarked;
