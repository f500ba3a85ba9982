// SPDX-License-Identifier: Apache-2.0
/** The rules of the registry: identity, references, compatibility, registration, import and deletion. */
@NullMarked
package io.freshet.schemas.registry.operation;

import org.jspecify.annotations.NullMarked;
