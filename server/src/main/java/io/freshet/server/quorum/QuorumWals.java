// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.common.stream.WalSeal;
import io.freshet.common.stream.WalState;
import io.freshet.metadata.Manifests;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.MetadataNode;
import io.freshet.wal.s3.WalCatalog;
import io.freshet.wal.s3.WalOwners;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;

/** All S3 WALs and their owners as one copy of the metadata knows them. */
public record QuorumWals(Supplier<MetadataImage> image, Manifests manifests) implements WalCatalog, WalOwners {
    public QuorumWals(MetadataNode node) {
        this(node::image, node.manifests());
    }

    @Override
    public List<WalState> wals() {
        return manifests.wals();
    }

    @Override
    public Optional<WalSeal> seal(int brokerId, long brokerEpoch) {
        return manifests.walSeal(brokerId, brokerEpoch);
    }

    @Override
    public Status status(int brokerId, long brokerEpoch) {
        BrokerRegistration present = image.get().cluster().broker(brokerId);
        if (present == null) {
            return Status.GONE;
        }
        Optional<MemberState> session =
                manifests.member(brokerId).filter(member -> member.brokerEpoch() == present.epoch());
        if (session.filter(MemberState::hasEnded).isPresent()) {
            return Status.LAPSED;
        }
        if (present.epoch() > brokerEpoch) {
            return present.fenced() ? Status.REPLACED_FENCED : Status.REPLACED_ALIVE;
        }
        if (!present.fenced()) {
            return Status.ALIVE;
        }
        return session.isPresent() ? Status.STARTING : Status.FENCED;
    }

    @Override
    public List<Integer> alive() {
        return image.get().cluster().brokers().values().stream()
                .filter(broker -> !broker.fenced())
                .map(BrokerRegistration::id)
                .sorted()
                .toList();
    }
}
