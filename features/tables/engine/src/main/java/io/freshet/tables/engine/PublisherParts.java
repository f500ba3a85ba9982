// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import io.freshet.tables.engine.index.KeyIndexes;
import io.freshet.tables.engine.split.Writers;

/** What a publisher uses but does not own, because it outlives one run. */
public record PublisherParts(Writers writers, KeyIndexes indexes) {}
