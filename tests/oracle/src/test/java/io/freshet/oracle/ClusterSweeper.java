// SPDX-License-Identifier: Apache-2.0
package io.freshet.oracle;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/** Takes away what a test has left in a cluster: groups, topics, dynamic configurations, quotas, ACLs, users. */
final class ClusterSweeper {
    private static final int TIMEOUT_SECONDS = 5;

    /** The sources of values that were set at runtime. */
    private static final Set<ConfigSource> DYNAMIC = Set.of(
            ConfigSource.DYNAMIC_BROKER_CONFIG,
            ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG,
            ConfigSource.DYNAMIC_GROUP_CONFIG,
            ConfigSource.DYNAMIC_CLIENT_METRICS_CONFIG);

    private ClusterSweeper() {}

    /** Returns false if something could not be removed, such as a group whose members are still there. */
    static boolean empty(String bootstrap) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            deleteGroups(admin);
            resetConfigs(admin);
            deleteQuotas(admin);
            deleteAcls(admin);
            deleteUsers(admin);
            Set<String> topics = get(
                    admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
            if (!topics.isEmpty()) {
                get(admin.deleteTopics(topics).all());
            }
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static void deleteUsers(Admin admin) throws ExecutionException, InterruptedException, TimeoutException {
        List<UserScramCredentialAlteration> deletions = new ArrayList<>();
        get(admin.describeUserScramCredentials().all())
                .forEach((name, user) -> user.credentialInfos()
                        .forEach(credential ->
                                deletions.add(new UserScramCredentialDeletion(name, credential.mechanism()))));
        if (!deletions.isEmpty()) {
            get(admin.alterUserScramCredentials(deletions).all());
        }
    }

    private static void deleteGroups(Admin admin) throws ExecutionException, InterruptedException, TimeoutException {
        List<String> groups = get(admin.listGroups().all()).stream()
                .map(GroupListing::groupId)
                .toList();
        if (!groups.isEmpty()) {
            get(admin.deleteConsumerGroups(groups).all());
        }
    }

    private static void resetConfigs(Admin admin) throws ExecutionException, InterruptedException, TimeoutException {
        List<ConfigResource> resources = new ArrayList<>(
                get(admin.listConfigResources(Set.of(Type.GROUP, Type.CLIENT_METRICS), new ListConfigResourcesOptions())
                        .all()));
        resources.add(new ConfigResource(Type.BROKER, ""));
        for (Node node : get(admin.describeCluster().nodes())) {
            resources.add(new ConfigResource(Type.BROKER, node.idString()));
        }
        Map<ConfigResource, Collection<AlterConfigOp>> resets = new HashMap<>();
        get(admin.describeConfigs(resources).all()).forEach((resource, config) -> {
            Collection<AlterConfigOp> own = resetsOf(resource, config);
            if (!own.isEmpty()) {
                resets.put(resource, own);
            }
        });
        if (!resets.isEmpty()) {
            get(admin.incrementalAlterConfigs(resets).all());
        }
    }

    private static void deleteQuotas(Admin admin) throws ExecutionException, InterruptedException, TimeoutException {
        List<ClientQuotaAlteration> removals = new ArrayList<>();
        get(admin.describeClientQuotas(ClientQuotaFilter.all()).entities())
                .forEach((entity, quotas) -> removals.add(new ClientQuotaAlteration(
                        entity,
                        quotas.keySet().stream()
                                .map(name -> new ClientQuotaAlteration.Op(name, null))
                                .toList())));
        if (!removals.isEmpty()) {
            get(admin.alterClientQuotas(removals).all());
        }
    }

    private static void deleteAcls(Admin admin) throws ExecutionException, InterruptedException, TimeoutException {
        try {
            get(admin.deleteAcls(List.of(AclBindingFilter.ANY)).all());
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof SecurityDisabledException)) {
                throw e;
            }
        }
    }

    private static Collection<AlterConfigOp> resetsOf(ConfigResource resource, Config config) {
        boolean isOneBroker = resource.type() == Type.BROKER && !resource.name().isEmpty();
        return config.entries().stream()
                .filter(entry -> DYNAMIC.contains(entry.source()))
                .filter(entry -> !isOneBroker || entry.source() != ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG)
                .map(entry -> new AlterConfigOp(new ConfigEntry(entry.name(), null), AlterConfigOp.OpType.DELETE))
                .collect(Collectors.toList());
    }

    private static <T> T get(KafkaFuture<T> future) throws ExecutionException, InterruptedException, TimeoutException {
        return future.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
