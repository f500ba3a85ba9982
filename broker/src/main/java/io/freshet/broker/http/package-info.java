// SPDX-License-Identifier: Apache-2.0
/**
 * Authentication and authorization on the HTTP listener. {@link io.freshet.broker.http.HttpRoutes} declares each route with its {@link
 * io.freshet.broker.http.Permission}, and {@link io.freshet.broker.http.HttpGate} enforces it. Runs on the listener's event loop; passwords
 * are verified on a separate thread.
 */
@NullMarked
package io.freshet.broker.http;

import org.jspecify.annotations.NullMarked;
