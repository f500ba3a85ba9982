// SPDX-License-Identifier: Apache-2.0
/**
 * Tables that a server makes by itself: which topics, when, by which threads, and what others ask about them. Rounds run on a few threads
 * for all topics; questions have threads of their own.
 */
@NullMarked
package io.freshet.tables.engine.service;

import org.jspecify.annotations.NullMarked;
