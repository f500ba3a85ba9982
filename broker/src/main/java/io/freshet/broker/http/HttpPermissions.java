// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.broker.api.Permissions;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.protocol.Caller;
import java.util.Locale;
import java.util.concurrent.Executor;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * The permissions of an HTTP request's sender. Without authentication, callers can see everything except records protected by ACLs, and
 * cannot produce; {@code table.catalog.access} controls changes to tables, and {@code registry.access} controls changes to schemas.
 *
 * @param caller null if the listener does not authenticate users
 */
public record HttpPermissions(@Nullable Caller caller, Permissions permissions) {
    /** The user and the host, which determine the permissions. */
    public String who() {
        return caller == null
                ? ""
                : caller.principal() + " " + caller.clientAddress().getHostAddress();
    }

    /** Where to check permissions after a wait; see {@link Permissions}. */
    public Executor executor() {
        return caller == null ? Runnable::run : permissions.executor();
    }

    /** Whether a list shows the topic. */
    public boolean seesTopic(String name) {
        return sees(AclOperation.DESCRIBE, ResourceType.TOPIC, name);
    }

    public boolean seesGroup(String name) {
        return sees(AclOperation.DESCRIBE, ResourceType.GROUP, name);
    }

    /** Whether a response may include data that requires {@code operation} on a resource that the caller did not request explicitly. */
    public boolean sees(AclOperation operation, ResourceType type, String name) {
        return caller == null || permissions.shows(caller, operation, type, name);
    }

    public boolean seesCluster(AclOperation operation) {
        return sees(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    /** Whether the page of a topic can offer to write to it. */
    public boolean mayWrite(String topic) {
        return caller != null && permissions.shows(caller, AclOperation.WRITE, ResourceType.TOPIC, topic);
    }

    /** @throws FreshetException DENIED without the right to {@code operation} on what the visitor has named */
    public void require(AclOperation operation, ResourceType type, String name) {
        if (caller != null && !permissions.allows(caller, operation, type, name)) {
            throw new FreshetException(
                    ErrorKind.DENIED,
                    caller.principal() + " lacks the " + operation + " permission on the " + word(type)
                            + (type == ResourceType.CLUSTER ? "" : " " + name)
                            + "; an operator can add an ACL with bin/kafka-acls.sh (see docs/guides/security.md#enable-acls)");
        }
    }

    public void requireCluster(AclOperation operation) {
        require(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    /** @throws FreshetException DENIED if the caller may not read the topic, or is unauthenticated on a cluster with an authorizer */
    @SuppressWarnings("ReferenceEquality")
    public void requireRecords(String topic) {
        if (caller == null && permissions != Permissions.ALL) {
            throw new FreshetException(
                    ErrorKind.DENIED,
                    "This cluster has an authorizer and the HTTP listener does not authenticate users, so it does not show"
                            + " records. Use bin/kafka-console-consumer.sh --command-config FILE");
        }
        require(AclOperation.READ, ResourceType.TOPIC, topic);
    }

    /** @throws FreshetException DENIED if the listener does not authenticate users */
    public void requireAuthentication() {
        if (caller == null) {
            throw new FreshetException(
                    ErrorKind.DENIED,
                    "Producing records requires an authenticated user, but the HTTP listener does not authenticate users; see docs/guides/http-security.md");
        }
    }

    private static String word(ResourceType type) {
        return type.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
