// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.stream.StoreMark;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataImage;

/**
 * The state that the quorum keeps for a broker in addition to Kafka's registration. It is retained after the broker is unregistered.
 *
 * @param brokerEpoch the newest registration
 * @param isLapsed whether that registration's session has ended permanently: its process must re-register, and other brokers may take over
 *     what it owned
 * @param isRevoked whether the session was ended before it expired, because the process seems to be gone. The broker may still hold its
 *     lease, so others may take over only what a fence in an object store protects. False again once the session has expired
 * @param isDrained whether the operator has drained this broker
 * @param lanes the WALs that may hold records that are not yet uploaded
 */
public record MemberState(
        int brokerId, long brokerEpoch, boolean isLapsed, boolean isRevoked, boolean isDrained, WalLanes lanes) {
    /**
     * Setting this dynamic broker configuration to {@code true} also drains the broker, so that any admin client can set and read the
     * state.
     */
    public static final String DRAINED_CONFIG = "broker.drained";

    /** Kafka's dynamic broker configuration that, when set to {@code *}, keeps new partitions off the broker and moves none away. */
    public static final String CORDONED_CONFIG = "cordoned.log.dirs";

    /** The controllers' static configuration of when a broker whose session has expired is unregistered. */
    public static final String FORGET_AFTER_MS_CONFIG = "broker.forget.after.ms";

    /** A member whose session is not revoked. */
    public MemberState(int brokerId, long brokerEpoch, boolean isLapsed, boolean isDrained, WalLanes lanes) {
        this(brokerId, brokerEpoch, isLapsed, false, isDrained, lanes);
    }

    public static boolean isDrainedByConfig(MetadataImage image, int brokerId) {
        return Boolean.parseBoolean(config(image, brokerId, DRAINED_CONFIG));
    }

    public static boolean isCordoned(MetadataImage image, int brokerId) {
        return !config(image, brokerId, CORDONED_CONFIG).isBlank();
    }

    private static String config(MetadataImage image, int brokerId, String name) {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(brokerId));
        return image.configs().configMapForResource(broker).getOrDefault(name, "");
    }

    /** The cluster's object store as last reported by its brokers; empty if none has reported one. */
    public static Optional<StoreMark> store(List<MemberState> members) {
        return members.stream()
                .flatMap(member -> Stream.ofNullable(member.lanes().store()))
                .max(Comparator.comparingLong(StoreMark::wordMs));
    }

    /** The names of the WAL lanes that may hold records of this registration, first that of topics that name none. */
    public List<String> walLanes() {
        return lanes.names();
    }

    /** Whether the session has expired or is revoked: this registration never gets another lease. */
    public boolean hasEnded() {
        return isLapsed || isRevoked;
    }

    public MemberState revoked() {
        return new MemberState(brokerId, brokerEpoch, isLapsed, true, isDrained, lanes);
    }

    public MemberState lapsed() {
        return new MemberState(brokerId, brokerEpoch, true, isDrained, lanes);
    }

    public MemberState holding(WalLanes present) {
        return new MemberState(brokerId, brokerEpoch, isLapsed, isRevoked, isDrained, present);
    }

    public MemberState drained(boolean wanted) {
        return new MemberState(brokerId, brokerEpoch, isLapsed, isRevoked, wanted, lanes);
    }
}
