// SPDX-License-Identifier: Apache-2.0
/**
 * The broker services that Kafka's coordinators need: a log to write and load their records, elections that follow partition leadership,
 * and coordinator lookup by key. The coordinators themselves are in {@code group} and {@code transaction}.
 */
@NullMarked
package io.freshet.broker.coordinator;

import org.jspecify.annotations.NullMarked;
