// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.mirror.MirrorObject.Header;
import io.freshet.metadata.mirror.MirrorObject.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;

/** Finds the newest position of a damaged mirror that can still be read. Blocks on the store. */
record IntactMirror(MirrorStore store, String clusterId) {
    private static final Pattern SNAPSHOT = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})([0-9a-f]{16})");

    /** The newest intact snapshot with the intact segments that follow it, up to {@code endOffset}. */
    MirrorPosition position(long endOffset) {
        MirrorPosition start = newestSnapshot(endOffset);
        NavigableSet<Long> bases = new TreeSet<>();
        list(MirrorKeys.logPrefix(clusterId)).forEach(key -> bases.add(MirrorKeys.baseOffset(key)));
        List<Long> segments = new ArrayList<>();
        MirrorPosition end = start;
        while (end.endOffset() < endOffset) {
            // A snapshot may end inside a segment.
            Header next = Optional.ofNullable(bases.floor(end.endOffset()))
                    .flatMap(base -> read(MirrorKeys.segment(clusterId, base)))
                    .orElse(null);
            if (next == null || next.kind() == Kind.GAP || next.endOffset() <= end.endOffset()) {
                break;
            }
            segments.add(next.baseOffset());
            end = endOf(next, start.snapshot());
        }
        return new MirrorPosition(end.endOffset(), end.epoch(), end.timestampMs(), end.snapshot(), segments);
    }

    private MirrorPosition newestSnapshot(long endOffset) {
        String prefix = MirrorKeys.snapshotPrefix(clusterId);
        for (String key : new TreeSet<>(list(prefix)).descendingSet()) {
            Matcher name = SNAPSHOT.matcher(key.substring(prefix.length()));
            if (!name.matches() || number(name, 1) > endOffset) {
                continue;
            }
            Optional<Header> intact = read(key)
                    .filter(last -> LongStream.range(0, last.baseOffset())
                            .allMatch(part ->
                                    read(MirrorKeys.snapshotPart(key, part)).isPresent()));
            if (intact.isPresent()) {
                return endOf(
                        intact.get(), new SnapshotRef(number(name, 1), new Uuid(number(name, 2), number(name, 3))));
            }
        }
        return MirrorPosition.EMPTY;
    }

    private static long number(Matcher name, int group) {
        return Long.parseUnsignedLong(name.group(group), 16);
    }

    private static MirrorPosition endOf(Header header, SnapshotRef snapshot) {
        return new MirrorPosition(header.endOffset(), header.epoch(), header.timestampMs(), snapshot, List.of());
    }

    private List<String> list(String prefix) {
        return store.await("listing the metadata mirror", store.list(prefix));
    }

    private Optional<Header> read(String key) {
        try {
            return Optional.of(MirrorObject.decode(key, store.await("reading " + key, store.read(key)))
                    .header());
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.MISSING && e.kind() != ErrorKind.CORRUPT) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
