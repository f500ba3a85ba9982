// SPDX-License-Identifier: Apache-2.0
/** Evaluates ACLs and listeners: who may use this cluster, and through it a link's source. */
@NullMarked
package io.freshet.link.access;

import org.jspecify.annotations.NullMarked;
