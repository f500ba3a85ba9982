// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.api;

import io.freshet.protocol.Caller;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.security.authorizer.AclEntry;

/** Everybody may do everything, and finding that out costs nothing. */
final class AllowAllPermissions implements Permissions {
    private static final Predicate<String> EVERY_TOPIC = topic -> true;

    @Override
    public boolean allows(Caller caller, AclOperation operation, ResourceType type, String name) {
        return true;
    }

    @Override
    public boolean shows(Caller caller, AclOperation operation, ResourceType type, String name) {
        return true;
    }

    @Override
    public boolean allowsSome(Caller caller, AclOperation operation, ResourceType type) {
        return true;
    }

    @Override
    public int operations(Caller caller, ResourceType type, String name) {
        return Utils.to32BitField(AclEntry.supportedOperations(type).stream()
                .map(AclOperation::code)
                .collect(java.util.stream.Collectors.toSet()));
    }

    @Override
    public Predicate<String> topics(Caller caller, AclOperation operation) {
        return EVERY_TOPIC;
    }
}
