// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import io.freshet.metadata.ClusterController.BrokerHeartbeat;
import io.freshet.metadata.ClusterController.HeartbeatResponse;
import io.freshet.metadata.ClusterController.PartitionHandOver;
import io.freshet.metadata.WalLanes;
import io.freshet.metadata.command.BrokerCommandTypes.Process;
import io.freshet.metadata.command.CommandType.Done;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.util.List;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;

/**
 * The ids and encodings of the membership and leadership commands. A late heartbeat is useless. A hand-over is not retried, because the
 * retry would find the partitions led by their targets and report that they did not move.
 */
public final class MemberCommandTypes {
    private static final long HEARTBEAT_WITHIN_MS = 1_500;
    private static final int REASSIGN_VERSION = 1;
    private static final int ELECT_VERSION = 2;

    public static final CommandType<BrokerHeartbeat, HeartbeatResponse> HEARTBEAT = CommandType.of(
                    22,
                    "heartbeat",
                    MirrorWait.NONE,
                    Codec.of(MemberCommandTypes::writeHeartbeat, MemberCommandTypes::readHeartbeat),
                    Codec.of(MemberCommandTypes::writeResponse, MemberCommandTypes::readResponse))
            .repeatable()
            .notLogged()
            .within(HEARTBEAT_WITHIN_MS)
            .urgent();

    public static final CommandType<AlterPartitionReassignmentsRequestData, AlterPartitionReassignmentsResponseData>
            ALTER_PARTITION_REASSIGNMENTS = CommandType.of(
                    23,
                    "alterPartitionReassignments",
                    MirrorWait.BEST_EFFORT,
                    Codec.of(
                            (out, request) -> out.writeMessage(request, REASSIGN_VERSION),
                            in -> in.readMessage(new AlterPartitionReassignmentsRequestData(), REASSIGN_VERSION)),
                    Codec.of(
                            (out, response) -> out.writeMessage(response, REASSIGN_VERSION),
                            in -> in.readMessage(new AlterPartitionReassignmentsResponseData(), REASSIGN_VERSION)));

    public static final CommandType<ElectLeadersRequestData, ElectLeadersResponseData> ELECT_LEADERS = CommandType.of(
            24,
            "electLeaders",
            MirrorWait.BEST_EFFORT,
            Codec.of(
                    (out, request) -> out.writeMessage(request, ELECT_VERSION),
                    in -> in.readMessage(new ElectLeadersRequestData(), ELECT_VERSION)),
            Codec.of(
                    (out, response) -> out.writeMessage(response, ELECT_VERSION),
                    in -> in.readMessage(new ElectLeadersResponseData(), ELECT_VERSION)));

    public static final CommandType<HandOver, List<Boolean>> HAND_OVER = CommandType.of(
            25,
            "handOver",
            MirrorWait.NONE,
            Codec.of(HandOver::write, HandOver::read),
            Codec.<List<Boolean>>of(
                    (out, moved) -> out.writeList(moved, WireWriter::writeBoolean),
                    in -> in.readList(WireReader::readBoolean)));

    public static final CommandType<Drain, Done> DRAIN_BROKER = CommandType.doing(
                    26,
                    "drainBroker",
                    MirrorWait.BEST_EFFORT,
                    Codec.of(
                            (WireWriter out, Drain drain) -> {
                                out.writeInt(drain.brokerId);
                                out.writeBoolean(drain.isDrained);
                            },
                            in -> new Drain(in.readInt(), in.readBoolean())))
            .repeatable();

    public static final CommandType<Integer, Done> UNREGISTER_BROKER = CommandType.doing(
            27,
            "unregisterBroker",
            MirrorWait.BEST_EFFORT,
            Codec.<Integer>of(WireWriter::writeInt, WireReader::readInt));

    public static final CommandType<Lanes, Done> NOTE_LANES = CommandType.doing(
                    30,
                    "noteLanes",
                    MirrorWait.NONE,
                    Codec.of(
                            (WireWriter out, Lanes noted) -> {
                                Process.write(out, noted.source);
                                BrokerCommandTypes.writeLanes(out, noted.lanes);
                            },
                            in -> new Lanes(Process.read(in), BrokerCommandTypes.readLanes(in))))
            .atVersion(BrokerCommandTypes.TAGGED_LANES_VERSION)
            .repeatable();

    public static final List<CommandType<?, ?>> ALL = List.of(
            HEARTBEAT,
            ALTER_PARTITION_REASSIGNMENTS,
            ELECT_LEADERS,
            HAND_OVER,
            DRAIN_BROKER,
            UNREGISTER_BROKER,
            NOTE_LANES);

    private MemberCommandTypes() {}

    /** What {@code drainBroker} asks. */
    public record Drain(int brokerId, boolean isDrained) {}

    /** The request of {@code noteLanes}. */
    public record Lanes(Process source, WalLanes lanes) {}

    /** What {@code handOver} asks. */
    public record HandOver(Process source, List<PartitionHandOver> partitions) {
        static void write(WireWriter out, HandOver requested) {
            Process.write(out, requested.source);
            out.writeList(requested.partitions, (to, partition) -> {
                to.writeUuid(partition.topicId());
                to.writeInt(partition.partition());
                to.writeInt(partition.leaderEpoch());
                to.writeInt(partition.targetBrokerId());
            });
        }

        static HandOver read(WireReader in) {
            return new HandOver(
                    Process.read(in),
                    in.readList(from ->
                            new PartitionHandOver(from.readUuid(), from.readInt(), from.readInt(), from.readInt())));
        }
    }

    private static void writeHeartbeat(WireWriter out, BrokerHeartbeat heartbeat) {
        out.writeInt(heartbeat.brokerId());
        out.writeLong(heartbeat.brokerEpoch());
        out.writeLong(heartbeat.appliedOffset());
        out.writeBoolean(heartbeat.isReady());
        out.writeBoolean(heartbeat.wantsShutdown());
    }

    private static BrokerHeartbeat readHeartbeat(WireReader in) {
        return new BrokerHeartbeat(in.readInt(), in.readLong(), in.readLong(), in.readBoolean(), in.readBoolean());
    }

    private static void writeResponse(WireWriter out, HeartbeatResponse response) {
        out.writeBoolean(response.isFenced());
        out.writeBoolean(response.mayShutDown());
        out.writeBoolean(response.isOver());
        out.writeLong(response.sessionTimeoutMs());
    }

    private static HeartbeatResponse readResponse(WireReader in) {
        return new HeartbeatResponse(in.readBoolean(), in.readBoolean(), in.readBoolean(), in.readLong());
    }
}
