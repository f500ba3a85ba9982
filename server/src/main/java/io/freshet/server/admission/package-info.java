// SPDX-License-Identifier: Apache-2.0
/** Startup checks that the object store and the metadata directory belong to the same cluster. */
@NullMarked
package io.freshet.server.admission;

import org.jspecify.annotations.NullMarked;
