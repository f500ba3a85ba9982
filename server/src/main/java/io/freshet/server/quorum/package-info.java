// SPDX-License-Identifier: Apache-2.0
/** Connects storage and the controller listener to the metadata quorum. */
@NullMarked
package io.freshet.server.quorum;

import org.jspecify.annotations.NullMarked;
