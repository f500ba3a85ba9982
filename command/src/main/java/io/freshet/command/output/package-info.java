// SPDX-License-Identifier: Apache-2.0
/** The output of the commands: text, tables and JSON. Used by the thread of the command. */
@NullMarked
package io.freshet.command.output;

import org.jspecify.annotations.NullMarked;
