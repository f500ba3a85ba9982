// SPDX-License-Identifier: Apache-2.0
/** Validates the table configurations of brokers and topics. */
@NullMarked
package io.freshet.tables.config;

import org.jspecify.annotations.NullMarked;
