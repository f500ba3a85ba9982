// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.registry.RegistryStore.Change;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.RegistryCommit;
import io.freshet.metadata.WalLanes;
import io.freshet.metadata.mirror.MirrorObject.Header;
import io.freshet.metadata.mirror.MirrorObject.Kind;
import io.freshet.metadata.record.CatalogRecord;
import io.freshet.metadata.record.FreshetRecord;
import io.freshet.metadata.record.MemberRecord;
import io.freshet.metadata.record.ObjectRecord;
import io.freshet.metadata.record.PlaceWalRecord;
import io.freshet.metadata.record.RegistryRecord;
import io.freshet.metadata.record.RowsRecord;
import io.freshet.tests.fuzz.Checksums;
import io.freshet.tests.fuzz.FuzzTarget;
import io.freshet.tests.fuzz.Samples;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** An object of the metadata mirror with its records. The parser is private to this package. */
public final class MirrorTarget implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        RowsRecord rows = new RowsRecord((byte) 1, List.of(new RowsRecord.Row(new byte[8], new byte[24])));
        List<ApiMessage> records = new ArrayList<>(List.of(
                rows,
                rows.packed(),
                new TopicRecord().setName("topic"),
                new PartitionRecord().setReplicas(List.of(1, 2)),
                new CatalogRecord("name", "value"),
                new ObjectRecord(1, 2, 3, List.of(new StreamSegment(1, 0, 2, 1, 9, 4, 5))),
                new MemberRecord(
                        new MemberState(1, 2, false, false, false, WalLanes.ofEntries(List.of("s3", "block")))),
                new PlaceWalRecord(1, 2, new WalPlacement(1, List.of(new WalStore("s3://bucket", "mark")))),
                new RegistryRecord(new RegistryCommit(1, 2, List.of(new Change("key", "value"))))));
        for (int kind = 0; kind < 22; kind++) {
            FreshetRecord empty = FreshetRecord.forApiKey((short) (FreshetRecord.FIRST_API_KEY + kind));
            if (records.stream().noneMatch(record -> record.apiKey() == empty.apiKey())) {
                records.add(empty);
            }
        }
        Header header = new Header(Kind.RECORDS, 0, 1, 1, 5, Uuid.ONE_UUID, SnapshotRef.NONE);
        return records.stream()
                .map(record -> new MirrorRecords(0, 0, 1, 5, List.of(new ApiMessageAndVersion(record, (short) 0))))
                .map(run -> Samples.concatenate(MirrorObject.encode(header, List.of(run.encode()))))
                .toList();
    }

    @Override
    public boolean accepts(byte[] input) {
        Checksums.repairMirrorObject(ByteBuffer.wrap(input));
        return FuzzTarget.succeeds(
                () -> MirrorObject.decode("key", input)
                        .runs()
                        .forEach(run -> run.records().forEach(record -> unpack(record.message()))),
                ErrorKind.CORRUPT,
                ErrorKind.INVALID);
    }

    /** These records are parsed when they are applied. */
    private static void unpack(ApiMessage record) {
        if (record instanceof RowsRecord rows) {
            try {
                rows.rows();
            } catch (IllegalArgumentException documented) {
                throw new FreshetException(ErrorKind.CORRUPT, "The rows are corrupt", documented);
            }
        } else if (record instanceof RegistryRecord registry) {
            registry.commit();
        }
    }
}
