// SPDX-License-Identifier: Apache-2.0
/** {@code freshet link}. A broker runs each command; these classes read the user's files and print the result. */
@NullMarked
package io.freshet.link.cli;

import org.jspecify.annotations.NullMarked;
