// SPDX-License-Identifier: Apache-2.0
/** The parsed and validated {@code table.*} settings. */
@NullMarked
package io.freshet.tables.engine.settings;

import org.jspecify.annotations.NullMarked;
