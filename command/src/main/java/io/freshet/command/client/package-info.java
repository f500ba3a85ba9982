// SPDX-License-Identifier: Apache-2.0
/** The Kafka client properties file that commands take with {@code --command-config}. */
@NullMarked
package io.freshet.command.client;

import org.jspecify.annotations.NullMarked;
