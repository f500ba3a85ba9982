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
 *
 * @param yieldsToOtherKeys whether keys such as {@code wal.path} select the block WAL instead. They do in the clusters of release 0.5.0,
 *     which did not record {@code wal.lanes}
 */
public record DefaultWal(String lane, boolean yieldsToOtherKeys) {
    /** The key of a {@link Layout} in the controller's static configuration. */
    public static final String LAYOUT = "cluster.layout";

    private static final ConfigResource RESOURCE = new ConfigResource(ConfigResource.Type.BROKER, "initial");
    private static final String LANE = "wal.lane";
    private static final String LANES = "wal.lanes";

    /**
     * What a controller's configuration shows of its cluster.
     *
     * @param controllers the number that it lists, which exceeds that of the initial voters if the others are added later
     */
    public record Layout(int controllers, boolean isBroker) {}

    static List<ApiMessageAndVersion> bootstrap(Map<String, ?> staticConfig, int initialVoters) {
        if (!(staticConfig.get(LAYOUT) instanceof Layout layout)) {
            return List.of();
        }
        int voters = Math.max(initialVoters, layout.controllers);
        if (voters == 1 && layout.isBroker) {
            return List.of();
        }
        return voters >= WalPlacement.EXPRESS_STORES
                ? List.of(record(LANE, WalLanes.EXPRESS), record(LANES, WalLanes.EXPRESS + "," + WalLanes.S3))
                : List.of(record(LANE, WalLanes.S3), record(LANES, WalLanes.S3));
    }

    private static ApiMessageAndVersion record(String key, String value) {
        ConfigRecord record = new ConfigRecord()
                .setResourceType(RESOURCE.type().id())
                .setResourceName(RESOURCE.name())
                .setName(key)
                .setValue(value);
        return new ApiMessageAndVersion(record, (short) 0);
    }

    /** Empty in a cluster that began as a single node, or before release 0.5.0. */
    public static Optional<DefaultWal> of(ConfigurationsImage image) {
        Map<String, String> recorded = image.configMapForResource(RESOURCE);
        return Optional.ofNullable(recorded.get(LANE)).map(lane -> new DefaultWal(lane, !recorded.containsKey(LANES)));
    }
}
