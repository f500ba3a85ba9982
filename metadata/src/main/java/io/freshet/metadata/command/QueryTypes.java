// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.RetiredObject;
import io.freshet.metadata.ManifestPages;
import io.freshet.metadata.ManifestPages.Page;
import io.freshet.metadata.ManifestQuery;
import io.freshet.metadata.ManifestQuery.From;
import io.freshet.metadata.ObjectState;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.util.List;

/** The ids and encodings of the manifest and object queries. */
public final class QueryTypes {
    public static final CommandType<ManifestQuery, ManifestPages> READ_MANIFESTS = CommandType.of(
                    46,
                    "readManifests",
                    MirrorWait.NONE,
                    Codec.of(QueryTypes::writeQuery, QueryTypes::readQuery),
                    Codec.of(QueryTypes::writePages, QueryTypes::readPages))
            .repeatable();

    public static final CommandType<ObjectsAfter, List<LiveObject>> READ_OBJECTS = CommandType.of(
                    47,
                    "readObjects",
                    MirrorWait.NONE,
                    Codec.of(
                            (out, requested) -> {
                                out.writeLong(requested.objectId);
                                out.writeInt(requested.limit);
                            },
                            in -> new ObjectsAfter(in.readLong(), in.readInt())),
                    Codec.<List<LiveObject>>of(
                            (out, objects) -> out.writeList(objects, (to, object) -> {
                                to.writeLong(object.objectId());
                                to.writeLong(object.sizeBytes());
                                to.writeInt(object.liveSegments());
                            }),
                            in -> in.readList(
                                    from -> new LiveObject(from.readLong(), from.readLong(), from.readInt()))))
            .repeatable();

    public static final CommandType<Integer, List<RetiredObject>> READ_RETIRED_OBJECTS = CommandType.of(
                    48,
                    "readRetiredObjects",
                    MirrorWait.NONE,
                    Codec.of(WireWriter::writeInt, WireReader::readInt),
                    Codec.<List<RetiredObject>>of(
                            (out, objects) -> out.writeList(objects, (to, object) -> {
                                to.writeLong(object.objectId());
                                to.writeLong(object.retiredAtMs());
                            }),
                            in -> in.readList(from -> new RetiredObject(from.readLong(), from.readLong()))))
            .repeatable();

    public static final CommandType<List<Long>, List<ObjectState>> READ_OBJECT_STATES = CommandType.of(
                    49,
                    "readObjectStates",
                    MirrorWait.NONE,
                    Codec.<List<Long>>of(
                            (out, ids) -> out.writeList(ids, WireWriter::writeLong),
                            in -> in.readList(WireReader::readLong)),
                    Codec.<List<ObjectState>>of(
                            (out, states) -> out.writeList(states, (to, state) -> to.writeByte(number(state))),
                            in -> in.readList(QueryTypes::state)))
            .repeatable();

    public static final List<CommandType<?, ?>> ALL =
            List.of(READ_MANIFESTS, READ_OBJECTS, READ_RETIRED_OBJECTS, READ_OBJECT_STATES);

    private QueryTypes() {}

    public record ObjectsAfter(long objectId, int limit) {}

    private static int number(ObjectState state) {
        return switch (state) {
            case UNKNOWN -> 0;
            case LIVE -> 1;
            case RETIRED -> 2;
        };
    }

    private static ObjectState state(WireReader in) {
        byte number = in.readByte();
        return switch (number) {
            case 0 -> ObjectState.UNKNOWN;
            case 1 -> ObjectState.LIVE;
            case 2 -> ObjectState.RETIRED;
            default -> throw in.damaged("has an unknown object state " + number);
        };
    }

    private static void writeQuery(WireWriter out, ManifestQuery query) {
        out.writeLong(query.minOffset());
        out.writeBoolean(query.isByStart());
        out.writeList(query.streams(), (to, from) -> {
            to.writeLong(from.streamId());
            to.writeLong(from.offset());
        });
        out.writeInt(query.limitPerStream());
        out.writeInt(query.limit());
    }

    private static ManifestQuery readQuery(WireReader in) {
        return new ManifestQuery(
                in.readLong(),
                in.readBoolean(),
                in.readList(from -> new From(from.readLong(), from.readLong())),
                in.readInt(),
                in.readInt());
    }

    private static void writePages(WireWriter out, ManifestPages pages) {
        out.writeLong(pages.offset());
        out.writeList(pages.pages(), (to, page) -> {
            to.writeLong(page.streamId());
            to.writeList(page.segments(), StreamCommandTypes::writeSegment);
            to.writeBoolean(page.isLast());
        });
    }

    private static ManifestPages readPages(WireReader in) {
        return new ManifestPages(
                in.readLong(),
                in.readList(from ->
                        new Page(from.readLong(), from.readList(StreamCommandTypes::readSegment), from.readBoolean())));
    }
}
