// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.ProduceResponse;

/**
 * Encodes produce responses between owner and relay. These bytes cross zones, so a response without an error is only three numbers per
 * partition, in the order of the request. Any other response has Kafka's encoding.
 */
final class RelayedResponses {
    private RelayedResponses() {}

    static ByteBuffer encode(ProduceRequestData request, ProduceResponseData response, short version) {
        WireWriter out = new WireWriter().writeVarBoolean(true);
        for (TopicProduceData topic : request.topicData()) {
            TopicProduceResponse results = response.responses().find(topic.name(), topic.topicId());
            if (results == null || !isSuccess(topic, results)) {
                ByteBuffer whole =
                        MessageUtil.toByteBufferAccessor(response, version).buffer();
                return new WireWriter()
                        .writeVarBoolean(false)
                        .writeRaw(List.of(whole))
                        .written();
            }
            for (PartitionProduceResponse result : results.partitionResponses()) {
                out.writeVarlong(result.baseOffset())
                        .writeVarlong(result.logAppendTimeMs())
                        .writeVarlong(result.logStartOffset());
            }
        }
        return out.written();
    }

    private static boolean isSuccess(TopicProduceData topic, TopicProduceResponse response) {
        List<PartitionProduceResponse> results = response.partitionResponses();
        return results.size() == topic.partitionData().size()
                && IntStream.range(0, results.size())
                        .allMatch(i -> results.get(i).errorCode() == Errors.NONE.code()
                                && results.get(i).index()
                                        == topic.partitionData().get(i).index());
    }

    static ProduceResponseData decode(ProduceRequestData request, ByteBuffer bytes, short version) {
        WireReader in = new WireReader("relayed produce response", bytes);
        if (!in.readVarBoolean()) {
            return new ProduceResponseData(new ByteBufferAccessor(in.readRaw(in.remaining())), version);
        }
        return forEachPartition(
                request,
                result -> result.setBaseOffset(in.readVarlong())
                        .setLogAppendTimeMs(in.readVarlong())
                        .setLogStartOffset(in.readVarlong()));
    }

    /** Producers take NOT_LEADER_OR_FOLLOWER to mean that nothing was appended, so only {@link Relay}'s definite failure gets it. */
    static ProduceResponseData failure(ProduceRequestData request, Throwable error) {
        FreshetException cause = FreshetException.of(error);
        Errors code = cause.kind() == ErrorKind.UNAVAILABLE ? Errors.NOT_LEADER_OR_FOLLOWER : Errors.REQUEST_TIMED_OUT;
        return forEachPartition(
                request,
                result -> result.setErrorCode(code.code())
                        .setErrorMessage(cause.getMessage())
                        .setBaseOffset(ProduceResponse.INVALID_OFFSET));
    }

    private static ProduceResponseData forEachPartition(
            ProduceRequestData request, Consumer<PartitionProduceResponse> fill) {
        ProduceResponseData response = new ProduceResponseData();
        for (TopicProduceData topic : request.topicData()) {
            TopicProduceResponse results =
                    new TopicProduceResponse().setName(topic.name()).setTopicId(topic.topicId());
            for (PartitionProduceData partition : topic.partitionData()) {
                PartitionProduceResponse result = new PartitionProduceResponse().setIndex(partition.index());
                fill.accept(result);
                results.partitionResponses().add(result);
            }
            response.responses().add(results);
        }
        return response;
    }

    static ProduceResponseData merge(List<ProduceResponseData> responses) {
        ProduceResponseData merged = new ProduceResponseData();
        for (ProduceResponseData response : responses) {
            for (TopicProduceResponse topic : response.responses()) {
                TopicProduceResponse results = merged.responses().find(topic.name(), topic.topicId());
                if (results == null) {
                    results = new TopicProduceResponse().setName(topic.name()).setTopicId(topic.topicId());
                    merged.responses().add(results);
                }
                results.partitionResponses().addAll(topic.partitionResponses());
            }
            for (ProduceResponseData.NodeEndpoint node : response.nodeEndpoints()) {
                if (merged.nodeEndpoints().find(node.nodeId()) == null) {
                    merged.nodeEndpoints().add(node.duplicate());
                }
            }
        }
        return merged;
    }
}
