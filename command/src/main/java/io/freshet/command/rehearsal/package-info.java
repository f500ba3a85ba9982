// SPDX-License-Identifier: Apache-2.0
/** What the rehearsals of tables and links share: fault injection, timeouts and results. */
@NullMarked
package io.freshet.command.rehearsal;

import org.jspecify.annotations.NullMarked;
