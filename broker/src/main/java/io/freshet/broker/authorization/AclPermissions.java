// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import io.freshet.broker.api.AuditLog;
import io.freshet.broker.api.Permissions;
import io.freshet.common.runtime.Clock;
import io.freshet.metadata.CatalogEntries;
import io.freshet.metadata.MetadataNode;
import io.freshet.protocol.Caller;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.security.authorizer.AclEntry;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.config.ServerConfigs;

/**
 * Kafka's StandardAuthorizer, fed with the ACLs of the metadata image. Until {@link #loaded} is called it lets super users in and
 * throws AuthorizerNotReadyException for all others. Safe for use by many threads; changes come on the metadata thread.
 */
public final class AclPermissions implements Permissions, MetadataNode.ImageListener {
    private final ScopedAuthorizer authorizer;
    private final DenialLogLimiter denials;
    private final Predicate<Caller> isSelf;
    /** The metadata thread's: the ACLs that the authorizer has. */
    private final Set<Uuid> present = new HashSet<>();

    private CatalogEntries links = CatalogEntries.NONE;
    private AclScopes scopes = new AclScopes(links);

    /** @param configs has {@code node.id}, {@code super.users} and {@code allow.everyone.if.no.acl.found} */
    public AclPermissions(Map<String, ?> configs, Clock clock) {
        this(configs, caller -> false, clock);
    }

    /** @param isSelf whether a caller is this node itself, which is never denied */
    public AclPermissions(Map<String, ?> configs, Predicate<Caller> isSelf, Clock clock) {
        this.isSelf = isSelf;
        this.denials = new DenialLogLimiter(clock);
        authorizer = new ScopedAuthorizer(configs);
    }

    /** All ACLs that were committed when this node started are there. */
    public void loaded() {
        authorizer.completeInitialLoad();
    }

    /** Without metrics, which would take the place of the silent ones. */
    @Override
    public Optional<Plugin<Authorizer>> plugin() {
        return Optional.of(
                Plugin.<Authorizer>wrapInstance(authorizer, null, ServerConfigs.AUTHORIZER_CLASS_NAME_CONFIG));
    }

    /** @param latest the entries of cluster links, which limit the ACLs that the links have copied */
    public void onChange(MetadataDelta delta, MetadataImage image, CatalogEntries latest) {
        boolean haveAclsChanged = delta.aclsDelta() != null;
        if (!latest.equals(links)) {
            links = latest;
            scopes = new AclScopes(latest);
        } else if (!haveAclsChanged) {
            return;
        }
        if (scopes.links().isEmpty()) {
            onChange(delta, image);
            authorizer.use(scopes, Map.of(), haveAclsChanged);
        } else {
            authorizer.use(scopes, image.acls().acls(), haveAclsChanged);
            onChange(delta, image);
        }
    }

    /** In the order in which they were made, so that a DENY is never missing while a later ALLOW holds. */
    @Override
    public void onChange(MetadataDelta delta, MetadataImage image) {
        if (delta.aclsDelta() == null) {
            return;
        }
        delta.aclsDelta().changes().forEach((id, acl) -> {
            if (acl.isEmpty()) {
                if (present.remove(id)) {
                    authorizer.removeAcl(id);
                }
            } else if (present.add(id)) {
                authorizer.addAcl(id, acl.get());
            }
        });
    }

    @Override
    public boolean allows(Caller caller, AclOperation operation, ResourceType type, String name) {
        boolean isAllowed = shows(caller, operation, type, name);
        if (!isAllowed) {
            denials.logLine(denial(caller, operation, type, name)).ifPresent(AuditLog::write);
        }
        return isAllowed;
    }

    @Override
    public boolean shows(Caller caller, AclOperation operation, ResourceType type, String name) {
        Action action = new Action(operation, resource(type, name), 1, true, false);
        return authorizer.authorize(new CallerContext(caller), List.of(action)).get(0) == AuthorizationResult.ALLOWED
                || isSelf.test(caller);
    }

    /** Uses the wording of Kafka's log line, which programs search for. That line reports every denial, without a rate limit. */
    private static String denial(Caller caller, AclOperation operation, ResourceType type, String name) {
        return "Principal = " + caller.principal() + " is Denied operation = " + operation + " from host = "
                + caller.clientAddress().getHostAddress() + " on resource = " + SecurityUtils.resourceTypeName(type)
                + ":LITERAL:" + name + " for request = " + caller.requestName();
    }

    static ResourcePattern resource(ResourceType type, String name) {
        return new ResourcePattern(type, name, PatternType.LITERAL);
    }

    @Override
    public boolean allowsSome(Caller caller, AclOperation operation, ResourceType type) {
        return authorizer.authorizeByResourceType(new CallerContext(caller), operation, type)
                == AuthorizationResult.ALLOWED;
    }

    @Override
    public int operations(Caller caller, ResourceType type, String name) {
        return operations(type, name, actions -> authorizer.authorize(new CallerContext(caller), actions));
    }

    static int operations(ResourceType type, String name, Function<List<Action>, List<AuthorizationResult>> authorize) {
        List<AclOperation> operations = List.copyOf(AclEntry.supportedOperations(type));
        List<Action> actions = new ArrayList<>();
        for (AclOperation operation : operations) {
            actions.add(new Action(operation, resource(type, name), 1, false, false));
        }
        List<AuthorizationResult> results = authorize.apply(actions);
        Set<Byte> allowed = new HashSet<>();
        for (int i = 0; i < operations.size(); i++) {
            if (results.get(i) == AuthorizationResult.ALLOWED) {
                allowed.add(operations.get(i).code());
            }
        }
        return Utils.to32BitField(allowed);
    }
}
