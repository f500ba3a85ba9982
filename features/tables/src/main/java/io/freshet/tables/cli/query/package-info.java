// SPDX-License-Identifier: Apache-2.0
/** {@code freshet query}: SQL over tables, without anything that must be installed. */
@NullMarked
package io.freshet.tables.cli.query;

import org.jspecify.annotations.NullMarked;
