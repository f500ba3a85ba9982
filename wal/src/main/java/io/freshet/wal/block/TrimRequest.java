// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.block;

import java.util.concurrent.CompletableFuture;

/** A request to drop everything below {@code lsn}; {@code done} completes when the trim is durable. */
record TrimRequest(long lsn, CompletableFuture<Void> done) {}
