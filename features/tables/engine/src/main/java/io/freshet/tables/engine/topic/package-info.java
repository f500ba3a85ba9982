// SPDX-License-Identifier: Apache-2.0
/** The topic that is published, as its committed records. */
@NullMarked
package io.freshet.tables.engine.topic;

import org.jspecify.annotations.NullMarked;
