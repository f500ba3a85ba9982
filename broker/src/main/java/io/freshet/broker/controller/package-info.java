// SPDX-License-Identifier: Apache-2.0
/**
 * The controller APIs: Raft requests from peers on the controller listener, and queries about the quorum. Called on event loops; never
 * blocks.
 */
@NullMarked
package io.freshet.broker.controller;

import org.jspecify.annotations.NullMarked;
