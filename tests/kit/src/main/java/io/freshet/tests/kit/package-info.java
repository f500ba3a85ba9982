// SPDX-License-Identifier: Apache-2.0
/** Starts Freshet and Apache Kafka in their own processes, and fails tests on incidents. It imports nothing from the product. */
@NullMarked
package io.freshet.tests.kit;

import org.jspecify.annotations.NullMarked;
