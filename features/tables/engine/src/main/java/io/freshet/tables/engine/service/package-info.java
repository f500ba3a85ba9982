// SPDX-License-Identifier: Apache-2.0
/**
 * The service that maintains tables automatically in a server: topic selection, scheduling, threads and status queries. The rounds of all
 * topics share a few threads, and queries use separate threads.
 */
@NullMarked
package io.freshet.tables.engine.service;

import org.jspecify.annotations.NullMarked;
