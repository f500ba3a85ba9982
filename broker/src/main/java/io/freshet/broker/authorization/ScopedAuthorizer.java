// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.jspecify.annotations.Nullable;

/** Kafka's StandardAuthorizer, except that it observes the limits of {@link AclScopes}. Thread-safe. */
final class ScopedAuthorizer extends StandardAuthorizer {
    private final Map<String, ?> configs;
    private volatile boolean isLoaded;

    /** Null while no ACL is limited. */
    private volatile @Nullable Views views;

    /** @param byLinks has an authorizer with the ACLs that apply to the resources of these links, and of no other */
    private record Views(AclScopes scopes, Map<Uuid, StandardAcl> acls, Map<Set<String>, StandardAuthorizer> byLinks) {}

    ScopedAuthorizer(Map<String, ?> configs) {
        this.configs = configs;
        withPluginMetrics(new NoOpPluginMetrics());
        configure(configs);
    }

    @Override
    public void completeInitialLoad() {
        isLoaded = true;
        super.completeInitialLoad();
    }

    /** Called by one thread: before the ACLs change if there are scopes, and otherwise afterward. */
    void use(AclScopes scopes, Map<Uuid, StandardAcl> acls, boolean haveAclsChanged) {
        Views before = views;
        if (scopes.links().isEmpty()) {
            views = null;
        } else if (before != null && !haveAclsChanged && scopes.hasSameAcls(before.scopes)) {
            views = new Views(scopes, acls, before.byLinks);
        } else {
            Views next = new Views(scopes, acls, new ConcurrentHashMap<>());
            view(next, Set.of());
            scopes.links().forEach(link -> view(next, Set.of(link)));
            views = next;
        }
    }

    private StandardAuthorizer view(Views all, Set<String> links) {
        return all.byLinks.computeIfAbsent(links, _ -> {
            Map<Uuid, StandardAcl> applying = new HashMap<>(all.acls);
            applying.values().removeIf(acl -> !all.scopes.applies(acl.toBinding(), links));
            StandardAuthorizer view = new StandardAuthorizer();
            view.withPluginMetrics(new NoOpPluginMetrics());
            view.configure(configs);
            view.loadSnapshot(applying);
            view.completeInitialLoad();
            return view;
        });
    }

    /** Idempotent producers need Write on any topic. A scoped DENY of all topics must not reject those of other topics. */
    @Override
    public AuthorizationResult authorizeByResourceType(
            AuthorizableRequestContext caller, AclOperation operation, ResourceType type) {
        Views all = views;
        if (all == null || !isLoaded) {
            return super.authorizeByResourceType(caller, operation, type);
        }
        boolean isAllowed = Stream.concat(
                        Stream.of(Set.<String>of()), all.scopes.links().stream().map(Set::of))
                .anyMatch(links -> view(all, links).authorizeByResourceType(caller, operation, type)
                        == AuthorizationResult.ALLOWED);
        return isAllowed ? AuthorizationResult.ALLOWED : AuthorizationResult.DENIED;
    }

    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext caller, List<Action> actions) {
        Views all = views;
        if (all == null || !isLoaded) {
            List<AuthorizationResult> results = super.authorize(caller, actions);
            all = views; // the first scoped ACL may have arrived meanwhile
            if (all == null || !isLoaded) {
                return results;
            }
        }
        List<AuthorizationResult> results = new ArrayList<>(actions.size());
        for (Action action : actions) {
            ResourcePattern resource = action.resourcePattern();
            results.addAll(view(all, all.scopes.linksOf(resource.resourceType(), resource.name()))
                    .authorize(caller, List.of(action)));
        }
        return results;
    }
}
