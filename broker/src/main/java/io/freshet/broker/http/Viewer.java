// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.broker.api.Rights;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.protocol.Caller;
import java.util.Locale;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * What the sender of one HTTP request may see and do. Where nobody is asked for a login, everybody sees all but records that have ACLs, and
 * cannot produce; {@code table.catalog.access} decides about changes to tables, and {@code registry.access} about changes to schemas.
 *
 * @param caller null where nobody is asked for a login
 */
public record Viewer(@Nullable Caller caller, Rights rights) {
    /** What the rights depend on: the user and the host. */
    public String who() {
        return caller == null
                ? ""
                : caller.principal() + " " + caller.clientAddress().getHostAddress();
    }

    /** Whether a list shows the topic. */
    public boolean seesTopic(String name) {
        return sees(AclOperation.DESCRIBE, ResourceType.TOPIC, name);
    }

    public boolean seesGroup(String name) {
        return sees(AclOperation.DESCRIBE, ResourceType.GROUP, name);
    }

    /** Whether a page shows what takes {@code operation} on something that the visitor has not named. */
    public boolean sees(AclOperation operation, ResourceType type, String name) {
        return caller == null || rights.shows(caller, operation, type, name);
    }

    public boolean seesCluster(AclOperation operation) {
        return sees(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    /** Whether the page of a topic can offer to write to it. */
    public boolean mayWrite(String topic) {
        return caller != null && rights.shows(caller, AclOperation.WRITE, ResourceType.TOPIC, topic);
    }

    /** @throws FreshetException DENIED without the right to {@code operation} on what the visitor has named */
    public void require(AclOperation operation, ResourceType type, String name) {
        if (caller != null && !rights.allows(caller, operation, type, name)) {
            throw new FreshetException(
                    ErrorKind.DENIED,
                    caller.principal() + " lacks the " + operation + " permission on the " + word(type)
                            + (type == ResourceType.CLUSTER ? "" : " " + name)
                            + "; an operator can add an ACL with bin/kafka-acls.sh (see docs/guides/authorization.md)");
        }
    }

    public void requireCluster(AclOperation operation) {
        require(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    /** @throws FreshetException DENIED if the visitor may not read the topic, or nobody can tell */
    public void requireRecords(String topic) {
        if (caller == null && rights != Rights.ALL) {
            throw new FreshetException(
                    ErrorKind.DENIED,
                    "This cluster has an authorizer and the HTTP listener does not authenticate users, so it does not show"
                            + " records. Use bin/kafka-console-consumer.sh --command-config FILE");
        }
        require(AclOperation.READ, ResourceType.TOPIC, topic);
    }

    /** @throws FreshetException DENIED if the listener does not authenticate users */
    public void requireLogin() {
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
