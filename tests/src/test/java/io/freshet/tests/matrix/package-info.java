// SPDX-License-Identifier: Apache-2.0
/** Common clients with their default settings during broker faults, beside Apache Kafka. */
@NullMarked
package io.freshet.tests.matrix;

import org.jspecify.annotations.NullMarked;
