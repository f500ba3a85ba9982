// SPDX-License-Identifier: Apache-2.0
/**
 * Fault injection for tests and simulation: a seed or a script decides which requests are delayed, lost, rejected or corrupted. The package
 * starts no threads.
 */
@NullMarked
package io.freshet.objectstore.fault;

import org.jspecify.annotations.NullMarked;
