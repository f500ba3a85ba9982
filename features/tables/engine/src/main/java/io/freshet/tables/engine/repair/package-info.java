// SPDX-License-Identifier: Apache-2.0
/** What operators do with offsets that are published already: read them again, give up some, make rows of dead letters. */
@NullMarked
package io.freshet.tables.engine.repair;

import org.jspecify.annotations.NullMarked;
