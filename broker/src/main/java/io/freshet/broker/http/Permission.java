// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * What the caller of an HTTP route must have. {@link HttpGate} enforces it before the route's handler is called. Handlers that list resources
 * also filter them through the {@link HttpPermissions}.
 *
 * @param check runs before the body is read, so it sees an empty one
 * @param bodyCheck runs after the body has been read
 */
public record Permission(Authentication authentication, Check check, Check bodyCheck) {
    private static final Check NOTHING = call -> {};

    /** Any caller; credentials are verified if there are any. */
    public static final Permission ANYONE = new Permission(Authentication.OPTIONAL, NOTHING);

    /** Any authenticated user. */
    public static final Permission AUTHENTICATED = ofHead(NOTHING);

    /** {@code Describe} on the cluster. */
    public static final Permission DESCRIBE_CLUSTER = cluster(AclOperation.DESCRIBE);

    /** Any caller, or {@code Describe} on the cluster with {@code http.login=all}. */
    public static final Permission METRICS = new Permission(Authentication.METRICS, DESCRIBE_CLUSTER.check);

    /** When a caller must authenticate, on a listener that authenticates at all. */
    public enum Authentication {
        /** Never; the handler checks the credentials itself. */
        NONE,
        OPTIONAL,
        /** Only with {@code http.login=all}. */
        METRICS,
        REQUIRED
    }

    /** The authorization of a parsed request. It also runs where the listener does not authenticate. Must not block. */
    @FunctionalInterface
    public interface Check {
        /** @throws io.freshet.common.FreshetException DENIED, or INVALID if the request does not identify its resource */
        void require(HttpCall call);
    }

    /** A permission that does not depend on the body. */
    public Permission(Authentication authentication, Check check) {
        this(authentication, check, NOTHING);
    }

    /** An authenticated user who passes {@code check}, which may read the body. */
    public static Permission of(Check check) {
        return new Permission(Authentication.REQUIRED, NOTHING, check);
    }

    /** An authenticated user who passes {@code check}, which does not read the body. The body of a denied request is never read. */
    public static Permission ofHead(Check check) {
        return new Permission(Authentication.REQUIRED, check);
    }

    /** {@code operation} on the cluster. */
    public static Permission cluster(AclOperation operation) {
        return ofHead(call -> call.permissions().requireCluster(operation));
    }

    /** {@code operation} on the topic in the path variable {@code {topic}}. */
    public static Permission topic(AclOperation operation) {
        return ofHead(call -> call.permissions().require(operation, ResourceType.TOPIC, call.variable("topic")));
    }

    /** {@code operation} on the group in the path variable {@code {group}}. */
    public static Permission group(AclOperation operation) {
        return ofHead(call -> call.permissions().require(operation, ResourceType.GROUP, call.variable("group")));
    }

    /** An authenticated user who passes the checks of both permissions. */
    public Permission and(Permission other) {
        return new Permission(Authentication.REQUIRED, both(check, other.check), both(bodyCheck, other.bodyCheck));
    }

    private static Check both(Check first, Check second) {
        return call -> {
            first.require(call);
            second.require(call);
        };
    }
}
