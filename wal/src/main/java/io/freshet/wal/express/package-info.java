// SPDX-License-Identifier: Apache-2.0
/** WALs in object stores of their own: the marks of those stores, and the express WAL, which has three. */
@NullMarked
package io.freshet.wal.express;

import org.jspecify.annotations.NullMarked;
