// SPDX-License-Identifier: Apache-2.0
/** Kafka's semantics, in the packages below. This package has the interfaces with which a feature declares what it adds. */
@NullMarked
package io.freshet.broker;

import org.jspecify.annotations.NullMarked;
