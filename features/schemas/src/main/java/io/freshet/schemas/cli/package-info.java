// SPDX-License-Identifier: Apache-2.0
/** {@code freshet schemas}: commands for the built-in schema registry. */
@NullMarked
package io.freshet.schemas.cli;

import org.jspecify.annotations.NullMarked;
