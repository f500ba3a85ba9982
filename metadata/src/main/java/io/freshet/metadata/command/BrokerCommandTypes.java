// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import io.freshet.common.stream.IdRange;
import io.freshet.metadata.ClusterController.BrokerSpec;
import io.freshet.metadata.ClusterController.Endpoint;
import io.freshet.metadata.ClusterController.RegisteredBroker;
import io.freshet.metadata.TaggedFields;
import io.freshet.metadata.WalLanes;
import io.freshet.metadata.command.CommandType.Done;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.util.List;

/** Commands of broker processes, and the barrier: their numbers and how they are encoded. */
public final class BrokerCommandTypes {
    /** From this version of a command on, its lanes end with tagged fields. */
    static final int TAGGED_LANES_VERSION = 1;

    public static final Codec<IdRange> ID_RANGE = Codec.of(
            (out, range) -> {
                out.writeLong(range.first());
                out.writeLong(range.end());
            },
            in -> new IdRange(in.readLong(), in.readLong()));

    public static final CommandType<BrokerSpec, RegisteredBroker> REGISTER_BROKER = CommandType.of(
                    20,
                    "registerBroker",
                    MirrorWait.REQUIRED,
                    Codec.of(BrokerCommandTypes::writeSpec, BrokerCommandTypes::readSpec),
                    Codec.of(
                            (out, created) -> {
                                out.writeLong(created.brokerEpoch());
                                out.writeLong(created.offset());
                            },
                            in -> new RegisteredBroker(in.readLong(), in.readLong())))
            .atVersion(TAGGED_LANES_VERSION)
            .repeatable();

    public static final CommandType<Process, IdRange> ALLOCATE_PRODUCER_IDS = CommandType.of(
                    21, "allocateProducerIds", MirrorWait.NONE, Process.CODEC, ID_RANGE)
            .repeatable();

    public static final CommandType<Done, Done> BARRIER = CommandType.doing(
                    80, "barrier", MirrorWait.NONE, Codec.nothing(Done.DONE))
            .repeatable();

    private static final Codec<Long> LONG = Codec.of(WireWriter::writeLong, WireReader::readLong);

    /** Asks for the log below an offset to be mirrored now. Returns at once, with the offset below which the caller need not wait. */
    public static final CommandType<Long, Long> AWAIT_MIRROR = CommandType.of(
                    81, "awaitMirror", MirrorWait.NONE, LONG, LONG)
            .repeatable()
            .notLogged();

    /** For how many milliseconds a write to the metadata mirror has been due. */
    public static final CommandType<Done, Long> MIRROR_DELAY = CommandType.of(
                    82, "mirrorDelay", MirrorWait.NONE, Codec.nothing(Done.DONE), LONG)
            .repeatable()
            .notLogged();

    /** As {@link io.freshet.metadata.mirror.CommitPath#audit}. */
    public static final CommandType<Boolean, Long> AUDIT_MIRROR = CommandType.of(
                    83,
                    "auditMirror",
                    MirrorWait.NONE,
                    Codec.<Boolean>of(WireWriter::writeBoolean, WireReader::readBoolean),
                    LONG)
            .repeatable()
            .notLogged();

    public static final CommandType<Long, Long> SKIP_PRODUCER_IDS = CommandType.of(
                    72, "skipProducerIds", MirrorWait.REQUIRED, LONG, LONG)
            .repeatable();

    public static final List<CommandType<?, ?>> ALL = List.of(
            REGISTER_BROKER,
            ALLOCATE_PRODUCER_IDS,
            BARRIER,
            AWAIT_MIRROR,
            MIRROR_DELAY,
            AUDIT_MIRROR,
            SKIP_PRODUCER_IDS);

    private BrokerCommandTypes() {}

    /** One registration of one broker. */
    public record Process(int brokerId, long brokerEpoch) {
        static final Codec<Process> CODEC = Codec.of(Process::write, Process::read);

        static void write(WireWriter out, Process process) {
            out.writeInt(process.brokerId);
            out.writeLong(process.brokerEpoch);
        }

        static Process read(WireReader in) {
            return new Process(in.readInt(), in.readLong());
        }
    }

    private static void writeSpec(WireWriter out, BrokerSpec spec) {
        out.writeInt(spec.brokerId());
        out.writeUuid(spec.incarnationId());
        writeEndpoints(out, spec.listeners());
        out.writeString(spec.rack());
        writeLanes(out, spec.lanes());
        FeatureCommandTypes.VERSIONS.write(out, spec.versions());
    }

    private static BrokerSpec readSpec(WireReader in) {
        return new BrokerSpec(
                in.readInt(),
                in.readUuid(),
                readEndpoints(in),
                in.readNullableString(),
                readLanes(in),
                FeatureCommandTypes.VERSIONS.read(in));
    }

    static void writeLanes(WireWriter out, WalLanes lanes) {
        out.writeList(lanes.entries(), WireWriter::writeString);
        if (out.version() >= TAGGED_LANES_VERSION) {
            lanes.tags().write(out);
        }
    }

    static WalLanes readLanes(WireReader in) {
        WalLanes lanes = WalLanes.ofEntries(in.readList(WireReader::readString));
        return in.version() >= TAGGED_LANES_VERSION ? lanes.withTags(TaggedFields.read(in)) : lanes;
    }

    static void writeEndpoints(WireWriter out, List<Endpoint> endpoints) {
        out.writeList(endpoints, (to, endpoint) -> {
            to.writeString(endpoint.listenerName());
            to.writeString(endpoint.securityProtocol());
            to.writeString(endpoint.host());
            to.writeInt(endpoint.port());
        });
    }

    static List<Endpoint> readEndpoints(WireReader in) {
        return in.readList(
                from -> new Endpoint(from.readString(), from.readString(), from.readString(), from.readInt()));
    }
}
