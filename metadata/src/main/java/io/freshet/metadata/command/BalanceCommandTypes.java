// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import io.freshet.metadata.balance.BalanceDescription;
import io.freshet.metadata.balance.BalanceDescription.BrokerState;
import io.freshet.metadata.balance.BalanceDescription.MoveInProgress;
import io.freshet.metadata.balance.BalanceSettings;
import io.freshet.metadata.balance.HomeZone;
import io.freshet.metadata.balance.Load;
import io.freshet.metadata.balance.LoadReport;
import io.freshet.metadata.balance.PartitionLoad;
import io.freshet.metadata.balance.PlannedMove;
import io.freshet.metadata.command.CommandType.Done;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.util.List;

/** Commands about the brokers' loads: their numbers and how they are encoded. They concern the active controller's memory alone. */
public final class BalanceCommandTypes {
    private static final long REPORT_WITHIN_MS = 3_000;
    private static final long DESCRIBE_WITHIN_MS = 10_000;

    /** Without home zones and topics. Only brokers of release 0.5.0 send it. */
    public static final CommandType<LoadReport, Done> REPORT_PLAIN_LOADS = CommandType.doing(
                    28, "reportPlainLoads", MirrorWait.NONE, reports(false))
            .repeatable()
            .notLogged()
            .within(REPORT_WITHIN_MS);

    /** Without topics. Only brokers of release 0.5.0 send it. */
    public static final CommandType<LoadReport, Done> REPORT_ZONE_LOADS = CommandType.doing(
                    31, "reportZoneLoads", MirrorWait.NONE, reports(true))
            .repeatable()
            .notLogged()
            .within(REPORT_WITHIN_MS);

    /** Controllers accept it from release 0.5.0 on, at every feature level. A new field needs a new version of this command. */
    public static final CommandType<LoadReport, Done> REPORT_LOADS = CommandType.doing(
                    32,
                    "reportLoads",
                    MirrorWait.NONE,
                    Codec.of(BalanceCommandTypes::writeIdempotenceReport, BalanceCommandTypes::readIdempotenceReport))
            .repeatable()
            .notLogged()
            .within(REPORT_WITHIN_MS);

    public static final CommandType<Done, BalanceDescription> DESCRIBE_BALANCE = CommandType.of(
                    29,
                    "describeBalance",
                    MirrorWait.NONE,
                    Codec.nothing(Done.DONE),
                    Codec.of(BalanceCommandTypes::writeDescription, BalanceCommandTypes::readDescription))
            .repeatable()
            .notLogged()
            .within(DESCRIBE_WITHIN_MS);

    public static final List<CommandType<?, ?>> ALL =
            List.of(REPORT_PLAIN_LOADS, REPORT_ZONE_LOADS, REPORT_LOADS, DESCRIBE_BALANCE);

    private BalanceCommandTypes() {}

    private static Codec<LoadReport> reports(boolean withHomes) {
        return Codec.of((out, report) -> writeReport(out, report, withHomes), in -> readReport(in, withHomes));
    }

    private static void writeReport(WireWriter out, LoadReport report, boolean withHomes) {
        out.writeInt(report.brokerId());
        out.writeLong(report.brokerEpoch());
        out.writeList(report.hottest(), (to, of) -> {
            to.writeUuid(of.topicId());
            to.writeInt(of.partition());
            writeLoad(to, of.load());
            if (withHomes) {
                to.writeString(of.home().zone());
                to.writeBoolean(of.home().isSteady());
            }
        });
        writeLoad(out, report.rest());
    }

    private static LoadReport readReport(WireReader in, boolean withHomes) {
        return new LoadReport(
                in.readInt(),
                in.readLong(),
                in.readList(from -> new PartitionLoad(
                        from.readUuid(),
                        from.readInt(),
                        readLoad(from),
                        withHomes ? new HomeZone(from.readString(), from.readBoolean()) : HomeZone.NONE)),
                readLoad(in));
    }

    private static void writeIdempotenceReport(WireWriter out, LoadReport report) {
        writeReport(out, report, true);
        out.writeList(report.nonIdempotentTopics(), WireWriter::writeUuid);
    }

    private static LoadReport readIdempotenceReport(WireReader in) {
        return readReport(in, true).withNonIdempotentTopics(in.readList(WireReader::readUuid));
    }

    private static void writeLoad(WireWriter out, Load load) {
        writeDouble(out, load.bytesIn());
        writeDouble(out, load.bytesOut());
        writeDouble(out, load.requests());
    }

    private static Load readLoad(WireReader in) {
        return new Load(readDouble(in), readDouble(in), readDouble(in));
    }

    private static void writeDouble(WireWriter out, double value) {
        out.writeLong(Double.doubleToLongBits(value));
    }

    private static double readDouble(WireReader in) {
        return Double.longBitsToDouble(in.readLong());
    }

    private static void writeDescription(WireWriter out, BalanceDescription balance) {
        out.writeInt(balance.controllerId());
        writeSettings(out, balance.settings());
        out.writeList(balance.brokers(), BalanceCommandTypes::writeBroker);
        writeLoad(out, balance.mean());
        writeDouble(out, balance.meanPartitions());
        out.writeList(balance.moves(), BalanceCommandTypes::writeMove);
        out.writeBoolean(balance.isComplete());
        out.writeInt(balance.movesAllowed());
        out.writeInt(balance.movesInLastMinute());
        out.writeList(balance.inProgress(), BalanceCommandTypes::writeInProgress);
        out.writeInt(balance.excludedPartitions());
        out.writeInt(balance.restingPartitions());
        out.writeList(balance.notes(), WireWriter::writeString);
    }

    private static BalanceDescription readDescription(WireReader in) {
        return new BalanceDescription(
                in.readInt(),
                readSettings(in),
                in.readList(BalanceCommandTypes::readBroker),
                readLoad(in),
                readDouble(in),
                in.readList(BalanceCommandTypes::readMove),
                in.readBoolean(),
                in.readInt(),
                in.readInt(),
                in.readList(BalanceCommandTypes::readInProgress),
                in.readInt(),
                in.readInt(),
                in.readList(WireReader::readString));
    }

    private static void writeSettings(WireWriter out, BalanceSettings settings) {
        out.writeBoolean(settings.isEnabled());
        out.writeInt(settings.movesPerMinute());
        writeDouble(out, settings.tolerance());
        out.writeList(settings.excludedTopics(), WireWriter::writeString);
        out.writeList(settings.excludedBrokers(), WireWriter::writeInt);
    }

    private static BalanceSettings readSettings(WireReader in) {
        return new BalanceSettings(
                in.readBoolean(),
                in.readInt(),
                readDouble(in),
                in.readList(WireReader::readString),
                in.readList(WireReader::readInt));
    }

    private static void writeBroker(WireWriter out, BrokerState broker) {
        out.writeInt(broker.id());
        out.writeString(broker.rack());
        out.writeString(broker.whyNot());
        writeLoad(out, broker.load());
        out.writeInt(broker.partitions());
    }

    private static BrokerState readBroker(WireReader in) {
        return new BrokerState(in.readInt(), in.readNullableString(), in.readString(), readLoad(in), in.readInt());
    }

    private static void writeMove(WireWriter out, PlannedMove move) {
        out.writeUuid(move.topicId());
        out.writeString(move.topic());
        out.writeInt(move.partition());
        out.writeInt(move.fromBrokerId());
        out.writeInt(move.toBrokerId());
        writeLoad(out, move.load());
        out.writeString(move.reason());
    }

    private static PlannedMove readMove(WireReader in) {
        return new PlannedMove(
                in.readUuid(),
                in.readString(),
                in.readInt(),
                in.readInt(),
                in.readInt(),
                readLoad(in),
                in.readString());
    }

    private static void writeInProgress(WireWriter out, MoveInProgress move) {
        out.writeUuid(move.topicId());
        out.writeString(move.topic());
        out.writeInt(move.partition());
        out.writeInt(move.fromBrokerId());
        out.writeInt(move.toBrokerId());
    }

    private static MoveInProgress readInProgress(WireReader in) {
        return new MoveInProgress(in.readUuid(), in.readString(), in.readInt(), in.readInt(), in.readInt());
    }
}
