// SPDX-License-Identifier: Apache-2.0
/**
 * What the web console shows, as JSON under {@code /api}: {@link io.freshet.console.ClusterPages} answers on any node for the whole
 * cluster, and asks each broker for what only that one knows ({@link io.freshet.console.NodeAnswers}). Read-only.
 */
@NullMarked
package io.freshet.console;

import org.jspecify.annotations.NullMarked;
