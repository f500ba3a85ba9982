// SPDX-License-Identifier: Apache-2.0
/** Runs the requests of the registry: its thread pools, its queues, its timeouts and its writer. */
@NullMarked
package io.freshet.schemas.registry.service;

import org.jspecify.annotations.NullMarked;
