// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.metadata.ClusterController.BrokerHeartbeat;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.WalLanes;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.record.MemberRecord;
import io.freshet.metadata.state.ClusterState.Speculation;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.metadata.BrokerRegistrationChangeRecord;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.UnregisterBrokerRecord;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.BrokerRegistrationFencingChange;
import org.apache.kafka.metadata.BrokerRegistrationInControlledShutdownChange;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** What becomes of heartbeats, and of their absence. Metadata thread. */
final class MemberCommands {
    /** The first version that knows of controlled shutdown. */
    private static final short CHANGE_VERSION = 1;

    /** At most this share of the brokers have a revoked session at a time. */
    private static final int REVOKED_DIVISOR = 3;

    private MemberCommands() {}

    /** The registration that the heartbeat is of; FENCED if it is not the newest. */
    static BrokerRegistration require(MetadataImage image, BrokerHeartbeat heartbeat) {
        StreamCommands.requireBrokerEpoch(image, heartbeat.brokerId(), heartbeat.brokerEpoch());
        BrokerRegistration known = image.cluster().broker(heartbeat.brokerId());
        if (known == null) {
            throw new IllegalStateException("Broker " + heartbeat.brokerId() + " has an epoch but no registration");
        }
        return known;
    }

    /** Whether the heartbeat requires a change to the registration. */
    static boolean isChange(BrokerRegistration known, BrokerHeartbeat heartbeat) {
        return (known.fenced() && mayServe(heartbeat)) || (heartbeat.wantsShutdown() && !known.inControlledShutdown());
    }

    /** Its own image must have got as far as its registration. */
    private static boolean mayServe(BrokerHeartbeat heartbeat) {
        return heartbeat.isReady() && heartbeat.appliedOffset() >= heartbeat.brokerEpoch();
    }

    /** Unfences the broker, or notes that it wants to stop. */
    static Decision<Boolean> follow(Speculation state, BrokerHeartbeat heartbeat) {
        BrokerRegistration known = require(state.image(), heartbeat);
        MemberState member = state.manifests().members().member(heartbeat.brokerId());
        if ((member != null && member.hasEnded()) || !isChange(known, heartbeat)) {
            return Decision.of(List.of(), true);
        }
        BrokerRegistrationChangeRecord change =
                new BrokerRegistrationChangeRecord().setBrokerId(known.id()).setBrokerEpoch(known.epoch());
        if (known.fenced() && mayServe(heartbeat)) {
            change.setFenced(BrokerRegistrationFencingChange.UNFENCE.value());
        }
        if (heartbeat.wantsShutdown() && !known.inControlledShutdown()) {
            change.setInControlledShutdown(BrokerRegistrationInControlledShutdownChange.IN_CONTROLLED_SHUTDOWN.value());
        }
        return Decision.of(List.of(versioned(change)), true);
    }

    /** The session of this registration is over: it is fenced, and never comes back under the same epoch. */
    static Decision<Boolean> lapse(Speculation state, int brokerId, long brokerEpoch) {
        BrokerRegistration known = state.image().cluster().broker(brokerId);
        MemberState member = state.manifests().members().member(brokerId);
        if (known == null || known.epoch() != brokerEpoch || (member != null && member.isLapsed())) {
            return Decision.of(List.of(), false);
        }
        List<ApiMessageAndVersion> records = new ArrayList<>();
        if (!known.fenced()) {
            records.add(fencing(known));
        }
        records.add(new MemberRecord(presentMember(state, known).lapsed()).versioned());
        return Decision.of(records, true);
    }

    /**
     * Ends the session of a serving broker before it expires, if that lets other brokers take over a partition. Returns whether it did.
     *
     * <p>Nothing is revoked while the cluster has a link: a leader acknowledges the writes that it forwards without its WAL, so only its
     * lease stops it.
     *
     * @param blockWalsFailOver their takeover waits for the expiry, but clients wait for it only once the broker is fenced
     */
    static Decision<Boolean> revoke(Speculation state, int brokerId, long brokerEpoch, boolean blockWalsFailOver) {
        BrokerRegistration known = state.image().cluster().broker(brokerId);
        if (known == null
                || known.epoch() != brokerEpoch
                || known.fenced()
                || known.inControlledShutdown()
                || FreshetVersion.of(state.image()) < FreshetVersion.REVOCATION
                || state.links().size() > 0
                || !mayRevokeAnother(state)
                || (!blockWalsFailOver
                        && FailoverPlanner.without(state, brokerId).plan().isEmpty())) {
            return Decision.of(List.of(), false);
        }
        return Decision.of(
                List.of(
                        fencing(known),
                        new MemberRecord(presentMember(state, known).revoked()).versioned()),
                true);
    }

    /** A fault on the controller's side, such as a restart of its proxy, makes all brokers look dead at once. */
    private static boolean mayRevokeAnother(Speculation state) {
        long revoked = state.manifests().members().members().stream()
                .filter(MemberState::isRevoked)
                .count();
        long unfenced = state.image().cluster().brokers().values().stream()
                .filter(broker -> !broker.fenced())
                .count();
        return revoked < Math.max(1, (revoked + unfenced) / REVOKED_DIVISOR);
    }

    private static ApiMessageAndVersion fencing(BrokerRegistration known) {
        return versioned(new BrokerRegistrationChangeRecord()
                .setBrokerId(known.id())
                .setBrokerEpoch(known.epoch())
                .setFenced(BrokerRegistrationFencingChange.FENCE.value()));
    }

    /** Ignored after the session has ended, because other nodes may then import the broker's WALs and their result takes precedence. */
    static Decision<Boolean> noteLanes(Speculation state, int brokerId, long brokerEpoch, WalLanes reported) {
        StreamCommands.requireBrokerEpoch(state.image(), brokerId, brokerEpoch);
        MemberState member = state.manifests().members().member(brokerId);
        WalLanes lanes = reported.recordedAt(FreshetVersion.of(state.image()));
        if (member == null || member.hasEnded() || member.lanes().equals(lanes)) {
            return Decision.of(List.of(), false);
        }
        return Decision.of(List.of(new MemberRecord(member.holding(lanes)).versioned()), true);
    }

    static Decision<Boolean> drain(Speculation state, int brokerId, boolean isDrained) {
        MemberState member = presentMember(state, requireRegistered(state.image(), brokerId));
        return member.isDrained() == isDrained
                ? Decision.of(List.of(), false)
                : Decision.of(List.of(new MemberRecord(member.drained(isDrained)).versioned()), true);
    }

    static Decision<Boolean> unregister(Speculation state, int brokerId) {
        BrokerRegistration known = requireRegistered(state.image(), brokerId);
        MemberState member = presentMember(state, known);
        if (!member.isLapsed()) {
            throw new InvalidRequestException("Broker " + brokerId
                    + " still has an active session; stop the broker and retry after its session has expired");
        }
        // The next broker with this ID is a new one, and must receive partitions.
        List<ApiMessageAndVersion> records =
                new ArrayList<>(drain(state, brokerId, false).records());
        if (MemberState.isDrainedByConfig(state.image(), brokerId)) {
            records.add(configRemoval(brokerId, MemberState.DRAINED_CONFIG));
        }
        if (MemberState.isCordoned(state.image(), brokerId)) {
            records.add(configRemoval(brokerId, MemberState.CORDONED_CONFIG));
        }
        records.add(unregistration(known));
        return Decision.of(records, true);
    }

    private static ApiMessageAndVersion configRemoval(int brokerId, String name) {
        ConfigRecord removal = new ConfigRecord()
                .setResourceType(ConfigResource.Type.BROKER.id())
                .setResourceName(Integer.toString(brokerId))
                .setName(name)
                .setValue(null);
        return new ApiMessageAndVersion(removal, (short) 0);
    }

    static ApiMessageAndVersion unregistration(BrokerRegistration known) {
        return new ApiMessageAndVersion(
                new UnregisterBrokerRecord().setBrokerId(known.id()).setBrokerEpoch(known.epoch()), (short) 0);
    }

    private static BrokerRegistration requireRegistered(MetadataImage image, int brokerId) {
        BrokerRegistration known = image.cluster().broker(brokerId);
        if (known == null) {
            throw new BrokerIdNotRegisteredException("Broker ID " + brokerId + " is not currently registered");
        }
        return known;
    }

    /** What is kept of a registered broker; one of an older version has nothing yet. */
    private static MemberState presentMember(Speculation state, BrokerRegistration known) {
        MemberState member = state.manifests().members().member(known.id());
        return member == null ? new MemberState(known.id(), known.epoch(), false, false, WalLanes.NONE) : member;
    }

    private static ApiMessageAndVersion versioned(BrokerRegistrationChangeRecord change) {
        return new ApiMessageAndVersion(change, CHANGE_VERSION);
    }
}
