// SPDX-License-Identifier: Apache-2.0
package io.freshet.table;

import io.freshet.table.index.KeyIndexes;
import io.freshet.table.split.Writers;

/** What a publisher uses but does not own, because it outlives one run. */
public record PublisherParts(Writers writers, KeyIndexes indexes) {}
