// SPDX-License-Identifier: Apache-2.0
/** The key-value store that the metadata quorum provides to the schema registry. */
@NullMarked
package io.freshet.common.registry;

import org.jspecify.annotations.NullMarked;
