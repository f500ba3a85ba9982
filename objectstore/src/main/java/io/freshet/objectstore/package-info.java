// SPDX-License-Identifier: Apache-2.0
/**
 * The {@link io.freshet.objectstore.ObjectStore} interface and its only factory, {@link io.freshet.objectstore.ObjectStores}. The
 * subpackages s3, file and memory implement the internal interface in {@code driver}; {@code retry} and {@code metrics} wrap them, and
 * {@code fault} injects faults for tests. All calls are asynchronous, and each store has its own bounded thread pools.
 */
@NullMarked
package io.freshet.objectstore;

import org.jspecify.annotations.NullMarked;
