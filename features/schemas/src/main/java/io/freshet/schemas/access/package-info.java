// SPDX-License-Identifier: Apache-2.0
/** How other features reach the built-in registry, and who may use which registry and subject. */
@NullMarked
package io.freshet.schemas.access;

import org.jspecify.annotations.NullMarked;
