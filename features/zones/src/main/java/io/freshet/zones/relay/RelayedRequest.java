// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import static java.util.Objects.requireNonNull;

import io.freshet.broker.produce.RejectedBatch;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.BackingMemory;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.protocol.KafkaRequest;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * A client's produce request on the owner, and its encoding: the client's identity, a list of the parts, and then their records. The
 * owner's ordinary handler serves it, and {@link #response} receives the outcome.
 */
final class RelayedRequest implements KafkaRequest {
    private static final int NO_RECORDS = -1;
    private static final int REJECTED = -2;

    private final SharedBytes message;
    private final long receivedNanos;
    private final RequestContext context;
    private final String clientZone;
    private final ProduceRequest body;
    private final CompletableFuture<AbstractResponse> response = new CompletableFuture<>();

    /**
     * The caller owns the references of the result.
     *
     * @param data the parts of {@code request} for one owner
     * @param shares the number of messages that share the request's frame
     */
    static RelayMessage encode(KafkaRequest request, ProduceRequestData data, int relayId, int shares) {
        WireWriter head = new WireWriter()
                .writeVarlong(request.header().apiVersion())
                .writeVarString(request.header().clientId())
                .writeVarString(relayId + "/" + request.connectionId())
                .writeVarBytes(ByteBuffer.wrap(request.clientAddress().getAddress()))
                .writeVarString(request.principal().getPrincipalType())
                .writeVarString(request.principal().getName())
                .writeVarString(request.listenerName())
                .writeVarlong(request.context().securityProtocol.id)
                .writeVarString(request.clientZone())
                .writeVarString(data.transactionalId())
                .writeVarlong(data.acks() == 0 ? 1 : data.acks()) // the relay needs the outcome
                .writeVarlong(data.timeoutMs())
                .writeVarlong(data.topicData().size());
        List<SharedBytes> parts = new ArrayList<>();
        for (TopicProduceData topic : data.topicData()) {
            head.writeVarString(topic.name())
                    .writeVarlong(topic.topicId().getMostSignificantBits())
                    .writeVarlong(topic.topicId().getLeastSignificantBits())
                    .writeVarlong(topic.partitionData().size());
            for (PartitionProduceData partition : topic.partitionData()) {
                encode(head.writeVarlong(partition.index()), partition.records());
                if (partition.records() instanceof MemoryRecords records) {
                    parts.add(request.retainedPart(records.buffer()));
                }
            }
        }
        int recordBytes = parts.stream().mapToInt(SharedBytes::sizeBytes).sum();
        long recordCount =
                parts.stream().mapToLong(part -> recordCount(part.view())).sum();
        BackingMemory frame = parts.isEmpty() ? null : parts.get(0).backing();
        ByteBuffer fields = new WireWriter().writeVarBytes(head.written()).written();
        parts.add(0, SharedBytes.unpooled(fields));
        int heldBytes = fields.capacity() + (frame == null ? recordBytes : frame.sizeBytes() / shares);
        return new RelayMessage(parts, recordBytes, heldBytes, recordCount);
    }

    private static int recordCount(ByteBuffer batch) {
        return batch.remaining() < DefaultRecordBatch.RECORD_BATCH_OVERHEAD
                ? 0
                : batch.getInt(batch.position() + DefaultRecordBatch.RECORDS_COUNT_OFFSET);
    }

    private static void encode(WireWriter head, @Nullable BaseRecords records) {
        if (records instanceof RejectedBatch batch) {
            head.writeVarlong(REJECTED)
                    .writeVarlong(batch.error().code())
                    .writeVarString(batch.message())
                    .writeVarlong(batch.producerId())
                    .writeVarlong(batch.producerEpoch())
                    .writeVarlong(batch.sequence())
                    .writeVarBoolean(batch.isSplittable());
        } else {
            head.writeVarlong(records instanceof MemoryRecords ? records.sizeInBytes() : NO_RECORDS);
        }
    }

    /** The request refers to {@code message} until it has its response. */
    RelayedRequest(SharedBytes message, long receivedNanos) {
        this.message = message;
        this.receivedNanos = receivedNanos;
        WireReader records = new WireReader("relayed request", message.view());
        WireReader head = new WireReader("relayed request", requireNonNull(records.readVarBytes()));
        short version = (short) head.readVarint();
        this.context = new RequestContext(
                new RequestHeader(ApiKeys.PRODUCE, version, head.readVarString(), 0),
                head.readVarString(),
                address(requireNonNull(head.readVarBytes())),
                new KafkaPrincipal(head.readVarString(), head.readVarString()),
                new ListenerName(head.readVarString()),
                SecurityProtocol.forId((short) head.readVarint()),
                ClientInformation.EMPTY,
                false);
        this.clientZone = head.readVarString();
        ProduceRequestData data = new ProduceRequestData()
                .setTransactionalId(head.readNullableVarString())
                .setAcks((short) head.readVarint())
                .setTimeoutMs(head.readVarint());
        for (int topics = head.readVarint(); topics > 0; topics--) {
            TopicProduceData topic = new TopicProduceData()
                    .setName(head.readVarString())
                    .setTopicId(new Uuid(head.readVarlong(), head.readVarlong()));
            for (int partitions = head.readVarint(); partitions > 0; partitions--) {
                topic.partitionData()
                        .add(new PartitionProduceData()
                                .setIndex(head.readVarint())
                                .setRecords(decodeRecords(head, records)));
            }
            data.topicData().add(topic);
        }
        this.body = new ProduceRequest(data, version);
    }

    private static @Nullable BaseRecords decodeRecords(WireReader head, WireReader records) {
        int sizeBytes = head.readVarint();
        if (sizeBytes == REJECTED) {
            return new RejectedBatch(
                    Errors.forCode((short) head.readVarint()),
                    head.readVarString(),
                    head.readVarlong(),
                    (short) head.readVarint(),
                    head.readVarint(),
                    head.readVarBoolean());
        }
        return sizeBytes == NO_RECORDS ? null : MemoryRecords.readableRecords(records.readRaw(sizeBytes));
    }

    private static InetAddress address(ByteBuffer encoded) {
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(bytes);
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new FreshetException(ErrorKind.CORRUPT, "A relayed request has an invalid client address", e);
        }
    }

    CompletableFuture<AbstractResponse> response() {
        return response;
    }

    @Override
    public RequestHeader header() {
        return context.header;
    }

    @Override
    public AbstractRequest body() {
        return body;
    }

    @Override
    public KafkaPrincipal principal() {
        return context.principal;
    }

    @Override
    public InetAddress clientAddress() {
        return context.clientAddress;
    }

    @Override
    public String listenerName() {
        return context.listenerName();
    }

    @Override
    public boolean isRelayed() {
        return true;
    }

    @Override
    public String clientZone() {
        return clientZone;
    }

    @Override
    public String connectionId() {
        return context.connectionId;
    }

    @Override
    public RequestContext context() {
        return context;
    }

    @Override
    public long receivedNanos() {
        return receivedNanos;
    }

    @Override
    public SharedBytes retainedPart(ByteBuffer part) {
        return part.isDirect() ? new Part(message.retain(), part.slice()) : SharedBytes.unpooled(part);
    }

    @Override
    public void respond(AbstractResponse result) {
        response.complete(result);
    }

    @Override
    public void respondNothing(CompletableFuture<?> effect) {
        disconnect("A relayed request always has a response");
    }

    @Override
    public void disconnect(String reason) {
        response.completeExceptionally(new FreshetException(ErrorKind.INDETERMINATE, reason));
    }

    /** The relay applies quotas. */
    @Override
    public void pause(long ms) {}

    /** The client's connection is on the relay. */
    @Override
    public void whenDisconnected(Runnable action) {}

    private record Part(SharedBytes whole, ByteBuffer bytes) implements SharedBytes {
        @Override
        public ByteBuffer view() {
            return bytes.duplicate();
        }

        @Override
        public int sizeBytes() {
            return bytes.remaining();
        }

        @Override
        public @Nullable BackingMemory backing() {
            return whole.backing();
        }

        @Override
        public SharedBytes retain() {
            whole.retain();
            return this;
        }

        @Override
        public void release() {
            whole.release();
        }
    }
}
