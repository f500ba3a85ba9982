// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.broker.authorization.AclScopes;
import io.freshet.broker.config.AuthorizerSettings;
import io.freshet.broker.http.HttpPermissions;
import io.freshet.broker.lag.GroupLag;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.peers.Peers.Responses;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.CatalogEntries;
import io.freshet.metadata.MetadataNode;
import io.freshet.protocol.ConnectedClient;
import io.freshet.protocol.ConnectedClient.Waits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.jspecify.annotations.Nullable;

/** {@code /api/clients} and {@code /api/access}: who is connected, and who may do what. */
record AccessEndpoints(MetadataNode metadata, ClusterView view, Optional<AuthorizerSettings> authorizer) {
    private static final int MAX_ROWS = 1_000;
    private static final int MIN_LAG_RECORDS = 100;

    /** Users cannot change the settings of these clients. */
    private static final Pattern INTERNAL_CLIENT_ID =
            Pattern.compile("(broker|share-dead-letters)-[0-9]+|freshet-(console|link|table).*");

    private static final Comparator<Acl> BY_PRINCIPAL =
            Comparator.comparing(Acl::principal).thenComparing(Acl::resource);
    private static final Map<String, Comparator<Client>> ORDERS = Map.of(
            "name", Comparator.comparing(Client::clientId),
            "software", Comparator.comparing(client -> client.software() + " " + client.version()),
            "address", Comparator.comparing(Client::address),
            "principal", Comparator.comparing(Client::principal),
            "connections", Comparator.comparing(Client::connections));

    /** Connections with the same client ID, principal, address and software. */
    record Client(
            String clientId,
            String principal,
            String address,
            String software,
            String version,
            int connections,
            List<Integer> brokers,
            List<Limit> limits) {}

    record Limit(ClientLimit kind, String what, String advice) {}

    /**
     * An ACL, in Kafka's words.
     *
     * @param links the cluster links to whose topics and groups it is limited; empty if it is not scoped
     * @param exceptLinks those to whose topics and groups it does not apply, because their sources have revoked it
     */
    record Acl(
            String principal,
            String permission,
            String operation,
            String resource,
            String pattern,
            String host,
            List<String> links,
            List<String> exceptLinks) {}

    /** Users that log in by SCRAM, ACLs and quotas, as far as the viewer may know; each at most {@link #MAX_ROWS}. */
    record Access(
            Map<String, List<String>> users,
            List<Acl> acls,
            Map<String, Map<String, Double>> quotas,
            @Nullable Authorizer authorizer) {}

    /** This broker's settings. Those of a plugin are not reported, because it need not follow them. */
    record Authorizer(boolean isPlugin, List<String> superUsers, boolean isOpenWithoutAcls) {
        static Authorizer of(AuthorizerSettings settings) {
            return settings.plugin().isPresent()
                    ? new Authorizer(true, List.of(), false)
                    : new Authorizer(
                            false, settings.superUsers().stream().sorted().toList(), settings.isOpenWithoutAcls());
        }
    }

    private record ClientKey(String clientId, String principal, String address, String software, String version) {}

    CompletableFuture<Listing<Client>> clients(Map<String, String> parameters) {
        boolean isLimitedOnly = Boolean.parseBoolean(parameters.get("limited"));
        return view.peers()
                .queryAll(PeerRequest.about(NodeRequestHandler.CLIENTS), NodeReports.Clients.class)
                .thenCompose(responses -> laggingGroups(responses)
                        .thenApply(lagging -> Listing.of(
                                rows(responses.byBroker(), lagging)
                                        .filter(client -> !isLimitedOnly || !client.limits.isEmpty())
                                        .toList(),
                                client -> client.clientId() + " " + client.principal() + " " + client.address() + " "
                                        + client.software(),
                                ORDERS,
                                "name",
                                parameters,
                                responses.silent())));
    }

    /** Lag is expensive to compute, so it is only requested if some advice depends on it. */
    private CompletableFuture<Set<String>> laggingGroups(Responses<NodeReports.Clients> clients) {
        if (clients.byBroker().values().stream()
                .flatMap(report -> waits(report.clients()))
                .noneMatch(ClientLimit::isCommitting)) {
            return CompletableFuture.completedFuture(Set.of());
        }
        return view.groups()
                .thenApply(groups -> groups.byBroker().values().stream()
                        .flatMap(report -> report.groups().stream())
                        .filter(group -> group.records() >= MIN_LAG_RECORDS)
                        .map(GroupLag::group)
                        .collect(Collectors.toSet()));
    }

    static Stream<Client> rows(Map<Integer, NodeReports.Clients> reports, Set<String> laggingGroups) {
        Map<ClientKey, Map<Integer, List<ConnectedClient>>> clients = new HashMap<>();
        reports.forEach((broker, report) -> {
            for (ConnectedClient connection : report.clients()) {
                clients.computeIfAbsent(who(connection), key -> new TreeMap<>())
                        .computeIfAbsent(broker, key -> new ArrayList<>())
                        .add(connection);
            }
        });
        return clients.entrySet().stream().map(client -> row(client.getKey(), client.getValue(), laggingGroups));
    }

    private static Client row(ClientKey who, Map<Integer, List<ConnectedClient>> brokers, Set<String> laggingGroups) {
        List<List<Waits>> waits = brokers.values().stream()
                .map(connections -> waits(connections).toList())
                .toList();
        List<Limit> limits = ClientLimit.of(waits, laggingGroups::contains).stream()
                .map(limit -> new Limit(
                        limit,
                        limit.description,
                        ClientLibrary.of(who.software, who.clientId).advice(limit)))
                .toList();
        return new Client(
                who.clientId,
                who.principal,
                who.address,
                who.software,
                who.version,
                brokers.values().stream().mapToInt(List::size).sum(),
                List.copyOf(brokers.keySet()),
                INTERNAL_CLIENT_ID.matcher(who.clientId).matches() ? List.of() : limits);
    }

    private static Stream<Waits> waits(List<ConnectedClient> connections) {
        return connections.stream().map(ConnectedClient::waits).filter(Objects::nonNull);
    }

    private static ClientKey who(ConnectedClient client) {
        return new ClientKey(
                client.clientId(), client.principal(), client.address(), client.software(), client.version());
    }

    Listing<Acl> acls(Map<String, String> parameters, HttpPermissions permissions) {
        return Listing.of(
                acls(permissions, parameters).toList(),
                acl -> acl.principal + " " + acl.resource + " " + acl.operation,
                Map.of("name", BY_PRINCIPAL),
                "name",
                parameters,
                Map.of());
    }

    /** @param selection optionally a {@code permission}, and the {@code principal} or {@code topic} to which the ACLs apply */
    private Stream<Acl> acls(HttpPermissions permissions, Map<String, String> selection) {
        List<AclBinding> acls;
        try {
            acls = permissions.permissions().acls(view.image(), AclBindingFilter.ANY);
        } catch (FreshetException | ApiException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The authorizer plugin did not list any ACLs; use its own tools to view permissions",
                    e);
        }
        AclScopes scopes = new AclScopes(permissions.permissions().isPlugin() ? CatalogEntries.NONE : metadata.links());
        String topic = selection.get("topic");
        String principal = selection.get("principal");
        String permission = selection.get("permission");
        if (topic != null) {
            permissions.require(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
            acls = new AclDecisions(permissions.permissions(), acls, scopes)
                    .on(ResourceType.TOPIC, topic)
                    .toList();
        }
        return acls.stream()
                .filter(acl -> principal == null || AclDecisions.isFor(acl, principal))
                .filter(acl -> permission == null
                        || acl.entry().permissionType().name().equalsIgnoreCase(permission))
                .map(acl -> row(acl, scopes));
    }

    private static Acl row(AclBinding binding, AclScopes scopes) {
        StandardAcl acl = StandardAcl.fromAclBinding(binding);
        return new Acl(
                acl.principal(),
                acl.permissionType().name(),
                acl.operation().name(),
                acl.resourceType().name() + " " + acl.resourceName(),
                acl.patternType().name(),
                acl.host(),
                scopes.linksOf(binding).stream().sorted().toList(),
                scopes.linksWithholding(binding).stream().sorted().toList());
    }

    Access access(HttpPermissions permissions) {
        MetadataImage image = view.image();
        Map<String, List<String>> users = new TreeMap<>();
        image.scram()
                .mechanisms()
                .forEach((mechanism, credentials) -> credentials
                        .keySet()
                        .forEach(user -> users.computeIfAbsent(user, name -> new ArrayList<>())
                                .add(mechanism.mechanismName())));
        List<Acl> acls;
        try {
            acls = acls(permissions, Map.of())
                    .sorted(BY_PRINCIPAL)
                    .limit(MAX_ROWS)
                    .toList();
        } catch (FreshetException e) {
            acls = List.of(); // many plugins have no ACLs, which /api/acls reports
        }
        Map<String, Map<String, Double>> quotas = new TreeMap<>();
        boolean seesQuotas = permissions.seesCluster(AclOperation.DESCRIBE_CONFIGS);
        image.clientQuotas()
                .entities()
                .forEach((entity, quota) -> quotas.put(
                        entity.entries().entrySet().stream()
                                .map(entry -> entry.getKey() + " "
                                        + (entry.getValue() == null ? "(default)" : entry.getValue()))
                                .sorted()
                                .collect(Collectors.joining(", ")),
                        quota.quotas()));
        return new Access(
                users,
                acls,
                seesQuotas ? quotas : Map.of(),
                authorizer.map(Authorizer::of).orElse(null));
    }
}
