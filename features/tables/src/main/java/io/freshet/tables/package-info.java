// SPDX-License-Identifier: Apache-2.0
/**
 * Topics that are tables too: which of them this broker publishes, and what that needs of the server. The work is done behind {@link
 * io.freshet.tables.api.TableEngine}, with libraries that are loaded when the first topic asks for them.
 */
@NullMarked
package io.freshet.tables;

import org.jspecify.annotations.NullMarked;
