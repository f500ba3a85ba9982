// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.authorization.AclScopes;
import io.freshet.protocol.Caller;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.apache.kafka.security.authorizer.AclEntry;

/**
 * The operations that a principal may perform. The broker's authorizer makes each decision, without writing to the audit log; the ACLs
 * only determine which hosts to ask it about. Not for authorizer plugins.
 */
record AclDecisions(Permissions authorizer, List<AclBinding> acls, AclScopes scopes) {
    static final String EVERYONE = AclEntry.WILDCARD_PRINCIPAL_STRING;

    /** Stands for the names that no ACL lists, alone or after a prefix. */
    static final String UNLISTED = "\0unlisted\0";

    /**
     * @param host an address or a subnet, of which the most specific applies, or {@code *} for all that have no grant of their own
     * @param denied the operations that a DENY forbids; all others that are not allowed merely lack an ALLOW
     */
    record Grant(String host, List<AclOperation> allowed, List<AclOperation> denied) {
        private boolean isLike(Grant other) {
            return allowed.equals(other.allowed) && denied.equals(other.denied);
        }
    }

    private record Client(KafkaPrincipal principal, InetAddress clientAddress) implements Caller {
        @Override
        public String listenerName() {
            return "";
        }

        @Override
        public String requestName() {
            return "";
        }
    }

    static boolean isFor(AclBinding acl, String principal) {
        return acl.entry().principal().equals(principal)
                || acl.entry().principal().equals(EVERYONE);
    }

    static boolean covers(ResourcePattern pattern, ResourceType type, String name) {
        return new ResourcePatternFilter(type, name, PatternType.MATCH).matches(pattern);
    }

    AclDecisions of(String principal) {
        return new AclDecisions(
                authorizer, acls.stream().filter(acl -> isFor(acl, principal)).toList(), scopes);
    }

    /** The ACLs that apply to a resource. */
    Stream<AclBinding> on(ResourceType type, String name) {
        Set<String> links = scopes.linksOf(type, name);
        return acls.stream().filter(acl -> covers(acl.pattern(), type, name)).filter(acl -> scopes.applies(acl, links));
    }

    /** The grant for any host, followed by those of the hosts for which it differs. {@link #EVERYONE} means a user without ACLs. */
    List<Grant> grants(String principal, ResourceType type, String name) {
        KafkaPrincipal user = principal.equals(EVERYONE)
                ? new KafkaPrincipal(KafkaPrincipal.USER_TYPE, UNLISTED)
                : SecurityUtils.parseKafkaPrincipal(principal);
        List<AclBinding> applying =
                on(type, name).filter(acl -> isFor(acl, principal)).toList();
        List<AclHost> hosts = applying.stream()
                .map(acl -> acl.entry().host())
                .distinct()
                .sorted()
                .flatMap(host -> AclHost.parse(host).stream())
                .toList();
        Grant usual = grant(new Client(user, AclHost.outside(hosts)), AclEntry.WILDCARD_HOST, type, name, applying);
        List<Grant> grants = new ArrayList<>(List.of(usual));
        hosts.stream()
                .flatMap(host -> host.example(hosts).stream()
                        .map(address -> grant(new Client(user, address), host.name(), type, name, applying)))
                .filter(grant -> !grant.isLike(usual))
                .forEach(grants::add);
        return grants;
    }

    private Grant grant(Client client, String host, ResourceType type, String name, List<AclBinding> applying) {
        int bits = authorizer.operations(client, type, name);
        List<AclOperation> allowed = new ArrayList<>();
        List<AclOperation> denied = new ArrayList<>();
        for (AclOperation operation :
                AclEntry.supportedOperations(type).stream().sorted().toList()) {
            if ((bits & (1 << operation.code())) != 0) {
                allowed.add(operation);
            } else if (applying.stream().anyMatch(acl -> denies(acl, client.clientAddress(), operation))) {
                denied.add(operation);
            }
        }
        return new Grant(host, allowed, denied);
    }

    private static boolean denies(AclBinding acl, InetAddress client, AclOperation operation) {
        return acl.entry().permissionType() == AclPermissionType.DENY
                && (acl.entry().operation() == operation || acl.entry().operation() == AclOperation.ALL)
                && (acl.entry().host().equals(AclEntry.WILDCARD_HOST)
                        || AclHost.parse(acl.entry().host())
                                .filter(host -> host.contains(client))
                                .isPresent());
    }
}
