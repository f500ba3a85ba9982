// SPDX-License-Identifier: Apache-2.0
/** How commands ask a broker's HTTP listener, and log in there. */
@NullMarked
package io.freshet.command.http;

import org.jspecify.annotations.NullMarked;
