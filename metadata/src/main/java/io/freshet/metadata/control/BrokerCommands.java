// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.BlockWalMark;
import io.freshet.common.stream.IdRange;
import io.freshet.common.stream.StoreMark;
import io.freshet.metadata.ClusterController.BrokerSpec;
import io.freshet.metadata.ClusterController.Endpoint;
import io.freshet.metadata.ClusterController.RegisteredBroker;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.ProducerIdSpaces;
import io.freshet.metadata.WalLanes;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.record.MemberRecord;
import io.freshet.metadata.state.ClusterState.Speculation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.ProducerIdsRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.jspecify.annotations.Nullable;

/** Commands of broker processes. Metadata thread. */
final class BrokerCommands {
    private static final int PRODUCER_ID_BLOCK = 1000;

    private BrokerCommands() {}

    static Decision<RegisteredBroker> register(
            Speculation state, BrokerSpec spec, PastIncarnations past, FailedStarts failedStarts) {
        MetadataImage image = state.image();
        BrokerRegistration known = image.cluster().broker(spec.brokerId());
        if (known != null && known.incarnationId().equals(spec.incarnationId())) {
            return new Decision<>(
                    List.of(),
                    offset -> new RegisteredBroker(
                            known.epoch(), image.provenance().lastContainedOffset()));
        }
        past.requireNotPast(spec);
        if (!spec.versions().contains(FreshetVersion.of(image))) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Broker " + spec.brokerId() + " supports " + FreshetVersion.FEATURE_NAME + " " + spec.versions()
                            + ", but the cluster is at level " + FreshetVersion.of(image)
                            + "; install a version that supports this level");
        }
        MemberState before = state.manifests().members().member(spec.brokerId());
        requireNotCopied(before, spec);
        requireSameStore(state, spec);
        failedStarts.requireSettled(state, spec.brokerId());
        if (known != null) {
            past.add(known.incarnationId());
        }
        long brokerEpoch = nextBrokerEpoch(image);
        MetadataVersion version = image.features().metadataVersionOrThrow();
        List<ApiMessageAndVersion> records = new ArrayList<>();
        records.add(new ApiMessageAndVersion(registration(spec, brokerEpoch), version.registerBrokerRecordVersion()));
        if (FreshetVersion.of(image) >= FreshetVersion.CLUSTER) {
            boolean isDrained = before != null && before.isDrained();
            WalLanes lanes = spec.lanes().recordedAt(FreshetVersion.of(image));
            records.add(new MemberRecord(new MemberState(spec.brokerId(), brokerEpoch, false, isDrained, lanes))
                    .versioned());
        }
        for (TopicImage topic : image.topics().topicsById().values()) {
            topic.partitions().forEach((partitionId, partition) -> {
                if (partition.leader == spec.brokerId()) {
                    records.add(new ApiMessageAndVersion(
                            new PartitionChangeRecord()
                                    .setTopicId(topic.id())
                                    .setPartitionId(partitionId)
                                    .setLeader(spec.brokerId()),
                            version.partitionChangeRecordVersion()));
                }
            });
        }
        return new Decision<>(records, offset -> new RegisteredBroker(brokerEpoch, offset));
    }

    /**
     * Only one of two copies of a block WAL can continue, because the second registers with a generation that was already used. Versions
     * that report no mark are not checked.
     */
    private static void requireNotCopied(@Nullable MemberState before, BrokerSpec spec) {
        BlockWalMark known = before == null ? null : before.lanes().block();
        BlockWalMark reported = spec.lanes().block();
        if (known != null
                && reported != null
                && reported.walId().equals(known.walId())
                && reported.generation() <= known.generation()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Broker " + spec.brokerId() + " is registering with block WAL " + reported.word()
                            + ", but another process has since used it as " + known.word()
                            + ", so this WAL is a stale copy; start the broker with the most recently used volume");
        }
    }

    /** Brokers that start at the same time may each have claimed another store: the first that registers decides. */
    private static void requireSameStore(Speculation state, BrokerSpec spec) {
        StoreMark reported = spec.lanes().store();
        Optional<StoreMark> known =
                MemberState.store(state.manifests().members().members());
        if (reported != null && known.isPresent() && !reported.mayFollow(known.get())) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Broker " + spec.brokerId() + " uses object store " + reported.storeId() + ", but the cluster uses "
                            + known.get().storeId()
                            + " (the second-to-last field of the object meta/owner). Either a volume is not mounted,"
                            + " or storage.uri points to a different location than on the other brokers");
        }
    }

    /** Above every present epoch; not above the record's own offset, so that a later one is above it too. */
    private static long nextBrokerEpoch(MetadataImage image) {
        long newest = image.provenance().lastContainedOffset();
        for (BrokerRegistration broker : image.cluster().brokers().values()) {
            newest = Math.max(newest, broker.epoch());
        }
        return newest + 1;
    }

    private static RegisterBrokerRecord registration(BrokerSpec spec, long brokerEpoch) {
        RegisterBrokerRecord registration = new RegisterBrokerRecord()
                .setBrokerId(spec.brokerId())
                .setBrokerEpoch(brokerEpoch)
                .setIncarnationId(spec.incarnationId())
                .setFenced(true)
                .setRack(spec.rack());
        for (Endpoint endpoint : spec.listeners()) {
            registration
                    .endPoints()
                    .add(new RegisterBrokerRecord.BrokerEndpoint()
                            .setName(endpoint.listenerName())
                            .setHost(endpoint.host())
                            .setPort(endpoint.port())
                            .setSecurityProtocol(SecurityProtocol.forName(endpoint.securityProtocol()).id));
        }
        FeatureCommands.supported(spec.versions())
                .forEach((name, range) -> registration
                        .features()
                        .add(new RegisterBrokerRecord.BrokerFeature()
                                .setName(name)
                                .setMinSupportedVersion(range.min())
                                .setMaxSupportedVersion(range.max())));
        return registration;
    }

    static Decision<Long> skipProducerIds(Speculation state, long foreignId) {
        FreshetVersion.require(state.image(), FreshetVersion.LINKS, "Cluster linking");
        if (foreignId < 0 || foreignId > Long.MAX_VALUE - 2 * ProducerIdSpaces.SIZE) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The source cluster assigned producer ID " + foreignId
                            + ", which leaves no range of IDs above it; this cluster cannot be linked to it");
        }
        long next = Math.max(0, state.image().producerIds().nextProducerId());
        long start = ProducerIdSpaces.startOf(foreignId) + ProducerIdSpaces.SIZE;
        if (next >= start) {
            return Decision.of(List.of(), start);
        }
        ProducerIdsRecord skip =
                new ProducerIdsRecord().setBrokerId(-1).setBrokerEpoch(-1).setNextProducerId(start);
        return Decision.of(List.of(new ApiMessageAndVersion(skip, (short) 0)), next);
    }

    static Decision<IdRange> allocateProducerIds(Speculation state, int brokerId, long brokerEpoch) {
        StreamCommands.requireBrokerEpoch(state.image(), brokerId, brokerEpoch);
        long first = Math.max(0, state.image().producerIds().nextProducerId());
        if (first > Long.MAX_VALUE - PRODUCER_ID_BLOCK) {
            throw new FreshetException(ErrorKind.INTERNAL, "Producer IDs are exhausted at " + first);
        }
        ProducerIdsRecord block = new ProducerIdsRecord()
                .setBrokerId(brokerId)
                .setBrokerEpoch(brokerEpoch)
                .setNextProducerId(first + PRODUCER_ID_BLOCK);
        return Decision.of(
                List.of(new ApiMessageAndVersion(block, (short) 0)), new IdRange(first, first + PRODUCER_ID_BLOCK));
    }
}
