// SPDX-License-Identifier: Apache-2.0
/**
 * Describes and changes the cluster's topics, configurations and brokers. Reads use the metadata image, and changes go to the quorum's
 * controller. {@link io.freshet.broker.admin.ControlApis} is the entry point.
 */
@NullMarked
package io.freshet.broker.admin;

import org.jspecify.annotations.NullMarked;
