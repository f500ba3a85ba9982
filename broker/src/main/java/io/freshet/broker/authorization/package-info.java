// SPDX-License-Identifier: Apache-2.0
/**
 * Who may do what: Kafka's own authorizer over the ACLs of the metadata log ({@link io.freshet.broker.authorization.AclPermissions}), and
 * the APIs that list and change them. Asked on event loops; never blocks.
 */
@NullMarked
package io.freshet.broker.authorization;

import org.jspecify.annotations.NullMarked;
