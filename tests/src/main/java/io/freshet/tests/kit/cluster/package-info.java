// SPDX-License-Identifier: Apache-2.0
/** The launchers of the test kit that need the product's classes: clusters of processes, and servers in the test's JVM. */
@NullMarked
package io.freshet.tests.kit.cluster;

import org.jspecify.annotations.NullMarked;
