// SPDX-License-Identifier: Apache-2.0
/** A client of schema registries with Confluent's HTTP API. */
@NullMarked
package io.freshet.schemas.formats.client;

import org.jspecify.annotations.NullMarked;
