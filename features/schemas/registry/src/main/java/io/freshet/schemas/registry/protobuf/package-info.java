// SPDX-License-Identifier: Apache-2.0
/** Protobuf schemas in the registry, and their compatibility rules. */
@NullMarked
package io.freshet.schemas.registry.protobuf;

import org.jspecify.annotations.NullMarked;
