// SPDX-License-Identifier: Apache-2.0
/** Selects the proxy of each outbound HTTP connection. Called on threads that may block. */
@NullMarked
package io.freshet.common.proxy;

import org.jspecify.annotations.NullMarked;
