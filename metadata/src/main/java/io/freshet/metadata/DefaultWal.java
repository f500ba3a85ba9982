// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.stream.WalPlacement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * The WAL of brokers that configure none. It is recorded when a cluster of several nodes is created, so that no upgrade changes it. The
 * record is the configuration of a resource that the admin APIs cannot address.
 */
public final class DefaultWal {
    /** The key of a {@link Layout} in the controller's static configuration. */
    public static final String LAYOUT = "cluster.layout";

    private static final ConfigResource RESOURCE = new ConfigResource(ConfigResource.Type.BROKER, "initial");
    private static final String KEY = "wal.lane";

    /**
     * What a controller's configuration shows of its cluster.
     *
     * @param controllers the number that it lists, which exceeds that of the initial voters if the others are added later
     */
    public record Layout(int controllers, boolean isBroker) {}

    private DefaultWal() {}

    static List<ApiMessageAndVersion> bootstrap(Map<String, ?> staticConfig, int initialVoters) {
        if (!(staticConfig.get(LAYOUT) instanceof Layout layout)) {
            return List.of();
        }
        int voters = Math.max(initialVoters, layout.controllers);
        ConfigRecord lane = new ConfigRecord()
                .setResourceType(RESOURCE.type().id())
                .setResourceName(RESOURCE.name())
                .setName(KEY)
                .setValue(voters >= WalPlacement.EXPRESS_STORES ? WalLanes.EXPRESS : WalLanes.S3);
        return voters == 1 && layout.isBroker ? List.of() : List.of(new ApiMessageAndVersion(lane, (short) 0));
    }

    /** The recorded lane; empty in a cluster that began as a single node, or with an earlier release. */
    public static Optional<String> of(ConfigurationsImage image) {
        return Optional.ofNullable(image.configMapForResource(RESOURCE).get(KEY));
    }
}
