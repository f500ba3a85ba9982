// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.buffer.SharedBytes;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/** The bytes that relays and owners of release 0.3.0 exchange. */
class ReleasedRelayMessagesTest {
    private static final short VERSION = 12;
    private static final RelayCall.Session SESSION = new RelayCall.Session(1, 300, 2);

    /** Three partitions: with records, without records, and with a rejected batch. */
    private static final String REQUEST =
            "58180263026b087f00000108557365720275024c04027a01016402027400000600060201040314026d0e020a02010203";

    private final ByteBuffer bytes = ByteBuffer.wrap(new byte[] {1, 2, 3});

    @Test
    void calls() {
        check(new RelayCall(SESSION, -1, 0, true, null), "0202d8040401000200");
        check(
                new RelayCall(SESSION, 5, 6, false, new RelayCall.Offer(7, 3, -9, null, List.of(bytes))),
                "0202d804040a0c00020e061100010203");
        RelayCall.Range range = new RelayCall.Range(8, 4096, 500);
        check(
                new RelayCall(SESSION, 5, 6, false, new RelayCall.Offer(7, 3, -9, range, List.of())),
                "0202d804040a0c00020e061102108040e807");
    }

    @Test
    void reply() {
        RelayReply reply = new RelayReply(
                5, 8, true, 100, List.of(new RelayReply.Result(9, bytes), new RelayReply.Result(7, null)));
        check(reply, reply.encode(), RelayReply::decode, "0a1002c80112060102030301");
    }

    @Test
    void produceRequest() {
        RelayedRequest request = request();
        ProduceRequestData data = ((ProduceRequest) request.body()).data();
        assertThat(request.principal()).hasToString("User:u");
        assertThat(request.clientZone()).isEqualTo("z");
        assertThat(data.transactionalId()).isNull();
        assertThat(data.acks()).isEqualTo((short) -1);

        List<SharedBytes> parts = RelayedRequest.encode(request, data, 1, 1).parts();
        check(
                bytes,
                parts.get(0).view(),
                head -> parts.get(1).view(),
                "5c18026306312f6b087f00000108557365720275024c04027a01016402027400000600060201040314026d0e020a02");
    }

    @Test
    void produceResponses() {
        ProduceRequestData request = ((ProduceRequest) request().body()).data();
        TopicProduceResponse topic = new TopicProduceResponse().setName("t").setTopicId(Uuid.ZERO_UUID);
        for (int i = 0; i < 3; i++) {
            topic.partitionResponses()
                    .add(new PartitionProduceResponse()
                            .setIndex(i)
                            .setBaseOffset(100L * i)
                            .setLogStartOffset(i));
        }
        ProduceResponseData response = new ProduceResponseData();
        response.responses().add(topic);
        Function<ByteBuffer, ProduceResponseData> decoder = in -> RelayedResponses.decode(request, in, VERSION);
        check(response, RelayedResponses.encode(request, response, VERSION), decoder, "02000100c801010290030104");

        topic.setPartitionResponses(List.of(new PartitionProduceResponse().setErrorCode((short) 6)));
        check(
                response,
                RelayedResponses.encode(request, response, VERSION),
                decoder,
                "00020274020000000000060000000000000000ffffffffffffffffffffffffffffffff010000000000000000");
    }

    private static RelayedRequest request() {
        return new RelayedRequest(
                SharedBytes.unpooled(ByteBuffer.wrap(HexFormat.of().parseHex(REQUEST))), 0);
    }

    private static void check(RelayCall call, String hex) {
        check(call, call.encode(), RelayCall::decode, hex);
    }

    private static <T> void check(T message, ByteBuffer encoded, Function<ByteBuffer, T> decoder, String hex) {
        assertThat(HexFormat.of().formatHex(Utils.toArray(encoded))).isEqualTo(hex);
        assertThat(decoder.apply(encoded)).isEqualTo(message);
    }
}
