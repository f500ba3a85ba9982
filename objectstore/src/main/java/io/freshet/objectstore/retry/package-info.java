// SPDX-License-Identifier: Apache-2.0
/**
 * Retries failed requests with backoff, and resolves conditional puts whose response was lost. First attempts run on the caller's thread,
 * and retries on the scheduler's.
 */
@NullMarked
package io.freshet.objectstore.retry;

import org.jspecify.annotations.NullMarked;
