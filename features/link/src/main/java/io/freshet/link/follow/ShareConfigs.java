// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.common.FreshetException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;

/** Copies the settings that decide which records a share group gets. Other consumers have them in their own configuration. It blocks. */
record ShareConfigs(FeatureContext broker, Admin source, Admin local) {
    static final String RESET = "share.auto.offset.reset";
    private static final Set<String> KEYS = Set.of(RESET, "share.isolation.level");

    /** A value that is set in this cluster stays. */
    void copy(List<Group> groups, BiConsumer<Group, FreshetException> onProblem) {
        BiConsumer<ConfigResource, FreshetException> onFailure =
                (group, e) -> onProblem.accept(new Group(group.name(), true), e);
        var described = source.describeConfigs(
                groups.stream()
                        .map(group -> new ConfigResource(ConfigResource.Type.GROUP, group.name()))
                        .toList(),
                new DescribeConfigsOptions().timeoutMs(Calls.TIMEOUT_MS));
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        Calls.each(described.values(), onFailure).forEach((group, config) -> {
            Map<String, String> own = broker.metadata().image().configs().configMapForResource(group);
            config.entries().stream()
                    .filter(entry ->
                            KEYS.contains(entry.name()) && !entry.isDefault() && !own.containsKey(entry.name()))
                    .forEach(entry -> changes.computeIfAbsent(group, key -> new ArrayList<>())
                            .add(new AlterConfigOp(entry, AlterConfigOp.OpType.SET)));
        });
        Calls.each(local.incrementalAlterConfigs(changes).values(), onFailure);
    }
}
