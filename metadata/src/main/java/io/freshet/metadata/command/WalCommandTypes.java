// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalSeal;
import io.freshet.common.stream.WalStore;
import io.freshet.metadata.command.BrokerCommandTypes.Process;
import io.freshet.metadata.command.CommandType.Done;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.util.List;

/** Commands on S3 WALs: their numbers and how they are encoded. */
public final class WalCommandTypes {
    public static final CommandType<Process, Done> OPEN_WAL =
            CommandType.doing(60, "openWal", MirrorWait.REQUIRED, Process.CODEC).repeatable();

    public static final CommandType<WalSeal, Done> SEAL_WAL = CommandType.doing(
                    61, "sealWal", MirrorWait.NONE, Codec.of(WalCommandTypes::writeSeal, WalCommandTypes::readSeal))
            .repeatable();

    public static final CommandType<Trim, Done> TRIM_WAL = CommandType.doing(
                    62,
                    "trimWal",
                    MirrorWait.REQUIRED,
                    Codec.of(
                            (out, trim) -> {
                                Process.write(out, trim.wal);
                                out.writeLong(trim.startSlot);
                            },
                            in -> new Trim(Process.read(in), in.readLong())))
            .repeatable();

    public static final CommandType<Process, Done> RETIRE_WAL = CommandType.doing(
                    63, "retireWal", MirrorWait.REQUIRED, Process.CODEC)
            .repeatable();

    public static final CommandType<Import, Done> IMPORT_WAL = CommandType.doing(
                    64,
                    "importWal",
                    MirrorWait.REQUIRED,
                    Codec.of(
                            (out, brought) -> {
                                Process.write(out, brought.dead);
                                writeSeal(out, brought.seal);
                            },
                            in -> new Import(Process.read(in), readSeal(in))))
            .repeatable();

    public static final CommandType<Place, Done> PLACE_WAL = CommandType.doing(
                    65,
                    "placeWal",
                    MirrorWait.REQUIRED,
                    Codec.of(WalCommandTypes::writePlace, WalCommandTypes::readPlace))
            .repeatable();

    public static final List<CommandType<?, ?>> ALL =
            List.of(OPEN_WAL, SEAL_WAL, TRIM_WAL, RETIRE_WAL, IMPORT_WAL, PLACE_WAL);

    private WalCommandTypes() {}

    public record Trim(Process wal, long startSlot) {}

    public record Import(Process dead, WalSeal seal) {}

    public record Place(Process wal, WalPlacement placement) {}

    private static void writePlace(WireWriter out, Place place) {
        Process.write(out, place.wal);
        out.writeInt(place.placement.version());
        out.writeList(place.placement.stores(), (element, store) -> {
            element.writeString(store.uri());
            element.writeString(store.mark());
        });
    }

    private static Place readPlace(WireReader in) {
        return new Place(
                Process.read(in),
                new WalPlacement(
                        in.readInt(), in.readList(store -> new WalStore(store.readString(), store.readString()))));
    }

    private static void writeSeal(WireWriter out, WalSeal seal) {
        out.writeInt(seal.brokerId());
        out.writeLong(seal.brokerEpoch());
        out.writeLong(seal.endSlot());
        out.writeMap(seal.streamEnds(), WireWriter::writeLong, WireWriter::writeLong);
    }

    private static WalSeal readSeal(WireReader in) {
        return new WalSeal(
                in.readInt(), in.readLong(), in.readLong(), in.readMap(WireReader::readLong, WireReader::readLong));
    }
}
