// SPDX-License-Identifier: Apache-2.0
/**
 * Routes parsed requests to their handlers. {@link io.freshet.broker.api.ApiRouter} holds all APIs and versions that this broker serves,
 * and the ApiVersions response is derived from it. Handlers run on the connection's event loop and respond through
 * {@link io.freshet.broker.api.AsyncResponses}, immediately or later from any thread.
 */
@NullMarked
package io.freshet.broker.api;

import org.jspecify.annotations.NullMarked;
