// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.partition.PartitionQueries.EpochEnd;
import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/** The bytes that zone readers and owners of release 0.3.0 exchange. */
class ReleasedReadMessagesTest {
    private static final SessionId SESSION = new SessionId(300, 2);
    private static final List<AbortedTransaction> ABORTED = List.of(new AbortedTransaction(7, 90, 95, 80));
    private static final List<Extent> EXTENTS = List.of(
            new Extent(1, new Extent.Inline(ByteBuffer.wrap(new byte[] {1, 2, 3}))),
            new Extent(2, new Extent.Slot(true, 500, 4096, 1)),
            new Extent(3, new Extent.Slot(false, 501, 100, 0)),
            new Extent(4, new Extent.Segment(new StreamSegment(5, 10, 20, 6, 700, -1, 9_000))));

    @Test
    void watchRequest() {
        PartitionKey key = new PartitionKey(new TopicIdPartition(new Uuid(-5, 6), 3, "orders"), 4);
        WatchRequest request = new WatchRequest(
                1, SESSION, 9, Integer.MAX_VALUE, List.of(new WatchRequest.Added(8, key)), List.of(5, 200));
        check(
                request,
                request.encode(),
                WatchRequest::decode,
                "0001ac020209ffffffff070108fbffffffffffffffff010603066f7264657273040205c801");
    }

    @Test
    void watchResponseDescribesEachSlotOnce() {
        WatchResponse response = new WatchResponse(
                SESSION,
                List.of(
                        new WatchResponse.Update(1, 5, 10, 2, EXTENTS, 3, 4, ABORTED, false),
                        new WatchResponse.Update(2, -1, -1, -1, EXTENTS.subList(1, 3), 0, 0, null, false)),
                List.of(7));
        check(
                response,
                response.encode(),
                WatchResponse::decode,
                "ac020202013f050a0204010003010203020201f403802001030300f50364000401050a1406bc0501d08c0103040107b401051d024002020203030107");
    }

    @Test
    void locateRequest() {
        LocateRequest request = new LocateRequest(1, SESSION, 8, 1024, new LocateRequest.Query(200, 300, true, -1));
        check(request, request.encode(), LocateRequest::decode, "0001ac0202088008c801640100");
    }

    @Test
    void locateResponses() {
        check(
                new LocateResponse.Found(2, EXTENTS, 100, ABORTED),
                "000204010003010203020201f403802001030300f50364000401050a1406bc0501d08c0164010713051d");
        check(new LocateResponse.OutOfRange(200), "01c801");
        check(new LocateResponse.Diverged(new EpochEnd(3, 200)), "0203c801");
    }

    private static void check(LocateResponse response, String hex) {
        check(response, response.encode(), LocateResponse::decode, hex);
    }

    private static <T> void check(T message, ByteBuffer encoded, Function<ByteBuffer, T> decoder, String hex) {
        assertThat(HexFormat.of().formatHex(Utils.toArray(encoded))).isEqualTo(hex);
        assertThat(decoder.apply(encoded)).isEqualTo(message);
    }
}
