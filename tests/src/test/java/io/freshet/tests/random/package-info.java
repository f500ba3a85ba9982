// SPDX-License-Identifier: Apache-2.0
/** Seeded random workloads on real processes, beside Apache Kafka. One thread controls a run, and clients have their own. */
@NullMarked
package io.freshet.tests.random;

import org.jspecify.annotations.NullMarked;
