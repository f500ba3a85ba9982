// SPDX-License-Identifier: Apache-2.0
/** The object store of tests and benchmarks, with faults, latency and counters. The entry point is {@link Store}. */
@NullMarked
package io.freshet.tests.kit.store;

import org.jspecify.annotations.NullMarked;
