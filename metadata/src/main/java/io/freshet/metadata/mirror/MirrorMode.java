// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataImage;

/** What the bucket's copy of the metadata log is good for. */
public enum MirrorMode {
    /** A command completes and takes effect only after its records are in the bucket, so the loss of the directory is tolerated. */
    SYNC,
    /** Records take effect immediately, and the quorum leader copies them to the bucket as a backup. */
    ASYNC,
    /** Nothing is written to the bucket. */
    OFF;

    /** The configuration key. As a dynamic cluster default, it overrides the files of the voters. */
    public static final String CONFIG = "metadata.mirror";

    private static final ConfigResource CLUSTER_DEFAULTS = new ConfigResource(ConfigResource.Type.BROKER, "");

    /** The dynamic cluster default, if one is set. */
    public static Optional<MirrorMode> dynamic(MetadataImage image) {
        return Optional.ofNullable(
                        image.configs().configMapForResource(CLUSTER_DEFAULTS).get(CONFIG))
                .map(value -> value.strip().equalsIgnoreCase("off") ? OFF : ASYNC);
    }
}
