// SPDX-License-Identifier: Apache-2.0
/** The routes of the REST API. Each endpoint authorizes its caller, and returns the JSON of a successful response. */
@NullMarked
package io.freshet.schemas.registry.api;

import org.jspecify.annotations.NullMarked;
