// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.jspecify.annotations.Nullable;

/**
 * Stands between clients and a broker, which must advertise this proxy's port, and makes a bad broker of it. Requests of a
 * connection are passed on one by one. A thread for each connection.
 */
public final class LyingProxy implements AutoCloseable {
    private static final int CRC_POSITION = 17;
    private static final int CHECKED_POSITION = 21;
    private static final int PRODUCER_POSITION = 43;
    private static final int PRODUCER_BYTES = Long.BYTES + Short.BYTES + Integer.BYTES;
    /** Transaction faults are injected this many times more often, because few requests involve transactions. */
    private static final int TRANSACTIONAL_TIMES = 10;

    private static final Set<Lie> OF_TRANSACTIONS = EnumSet.of(Lie.TEAR_TRANSACTION, Lie.ABORT_COMMIT, Lie.HIDE_ABORTS);

    private final ServerSocket listener;
    private final Random random;
    private final double share;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> ends = new ConcurrentHashMap<>();
    private final Set<String> torn = ConcurrentHashMap.newKeySet();
    private final AtomicLong reported = new AtomicLong();
    private volatile int targetPort;
    private volatile Lie lie = Lie.NONE;

    /** What it does to some requests. */
    public enum Lie {
        NONE,
        /** A produce is acknowledged and goes nowhere. */
        DROP_PRODUCE,
        /** A produce is acknowledged with base offset 0. */
        OFFSET_ZERO,
        /** A produce is written once more, past the check of its sequence. */
        REPLAY_PRODUCE,
        /** The first of several batches of a partition is left out of a fetch. */
        SKIP_FETCHED,
        /** What a transaction writes to a partition is acknowledged and goes nowhere. */
        TEAR_TRANSACTION,
        /** A transaction is aborted instead of committed. */
        ABORT_COMMIT,
        /** A fetch response omits its aborted transactions. */
        HIDE_ABORTS
    }

    private LyingProxy(ServerSocket listener, long seed, double share) {
        this.listener = listener;
        this.random = new Random(seed);
        this.share = share;
    }

    /**
     * Listens on a free loopback port.
     *
     * @param share the fraction of requests that a fault affects
     */
    public static LyingProxy listen(long seed, double share) throws IOException {
        return new LyingProxy(new ServerSocket(0, 100, InetAddress.getLoopbackAddress()), seed, share);
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** Begins to serve. */
    public void serve(int brokerPort) {
        targetPort = brokerPort;
        daemon(this::accept);
    }

    public void report(Lie next) {
        lie = next;
    }

    /** The number of faults injected so far. */
    public long reported() {
        return reported.get();
    }

    private static void daemon(Runnable task) {
        Thread thread = new Thread(task, "lying-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                daemon(() -> serve(client));
            } catch (IOException e) {
                return;
            }
        }
    }

    private void serve(Socket client) {
        try (client;
                Socket broker = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
            open.add(client);
            client.setTcpNoDelay(true);
            broker.setTcpNoDelay(true);
            Wire toClient = new Wire(client);
            Wire toBroker = new Wire(broker);
            while (true) {
                toClient.write(exchange(toClient.read(), toBroker));
            }
        } catch (IOException e) {
            // One side has closed: so does the other.
        } finally {
            open.remove(client);
        }
    }

    private ByteBuffer exchange(ByteBuffer request, Wire broker) throws IOException {
        ByteBuffer body = request.duplicate();
        RequestHeader header = RequestHeader.parse(body);
        int start = body.position();
        Lie present = isDue() ? lie : Lie.NONE;
        if (header.apiKey() == ApiKeys.PRODUCE) {
            return produce(
                    request,
                    header,
                    ProduceRequest.parse(new ByteBufferAccessor(body), header.apiVersion()),
                    broker,
                    present);
        }
        broker.write(
                header.apiKey() == ApiKeys.END_TXN && present == Lie.ABORT_COMMIT
                        ? abort(request, header, EndTxnRequest.parse(new ByteBufferAccessor(body), header.apiVersion()))
                        : request);
        ByteBuffer response = broker.read();
        countTornCommit(header, body.position(start), response);
        if (header.apiKey() != ApiKeys.FETCH) {
            return response;
        }
        return switch (present) {
            case SKIP_FETCHED -> skip(header, response);
            case HIDE_ABORTS -> hideAborts(header, response);
            default -> response;
        };
    }

    /** Nothing is missing from a torn transaction that is aborted. */
    private void countTornCommit(RequestHeader header, ByteBuffer body, ByteBuffer response) {
        if (header.apiKey() == ApiKeys.INIT_PRODUCER_ID) {
            String id = InitProducerIdRequest.parse(new ByteBufferAccessor(body), header.apiVersion())
                    .data()
                    .transactionalId();
            torn.removeIf(other -> other.equals(id));
        } else if (header.apiKey() == ApiKeys.END_TXN
                && ((EndTxnResponse) body(header, response)).error() == Errors.NONE) {
            var end = EndTxnRequest.parse(new ByteBufferAccessor(body), header.apiVersion())
                    .data();
            if (torn.remove(end.transactionalId()) && end.committed()) {
                reported.incrementAndGet();
            }
        }
    }

    private ByteBuffer abort(ByteBuffer received, RequestHeader header, EndTxnRequest request) {
        if (!request.data().committed()) {
            return received;
        }
        reported.incrementAndGet();
        return RequestUtils.serialize(
                header.data(), header.headerVersion(), request.data().setCommitted(false), header.apiVersion());
    }

    private ByteBuffer hideAborts(RequestHeader header, ByteBuffer received) {
        FetchResponseData response = ((FetchResponse) body(header, received)).data();
        boolean isSpoiled = false;
        for (FetchResponseData.FetchableTopicResponse topic : response.responses()) {
            for (FetchResponseData.PartitionData partition : topic.partitions()) {
                isSpoiled |= partition.abortedTransactions() != null
                        && !partition.abortedTransactions().isEmpty();
                partition.setAbortedTransactions(List.of());
            }
        }
        if (!isSpoiled) {
            return received;
        }
        reported.incrementAndGet();
        return response(header, response);
    }

    private synchronized boolean isDue() {
        double due = OF_TRANSACTIONS.contains(lie) ? share * TRANSACTIONAL_TIMES : share;
        return lie != Lie.NONE && random.nextDouble() < due;
    }

    private ByteBuffer produce(ByteBuffer frame, RequestHeader header, ProduceRequest request, Wire broker, Lie present)
            throws IOException {
        boolean isTorn = present == Lie.TEAR_TRANSACTION && request.transactionalId() != null;
        if (present == Lie.DROP_PRODUCE || isTorn) {
            if (isTorn) {
                torn.add(request.transactionalId());
            } else {
                reported.incrementAndGet();
            }
            return response(header, madeUp(request));
        }
        broker.write(frame);
        ByteBuffer received = broker.read();
        ProduceResponseData response = ((ProduceResponse) body(header, received)).data();
        response.responses()
                .forEach(topic -> topic.partitionResponses()
                        .forEach(each -> ends.merge(
                                topic.topicId() + topic.name() + each.index(), each.baseOffset(), Math::max)));
        if (present == Lie.OFFSET_ZERO) {
            reported.incrementAndGet();
            response.responses().forEach(topic -> topic.partitionResponses().forEach(each -> each.setBaseOffset(0)));
            return response(header, response);
        }
        if (present == Lie.REPLAY_PRODUCE) {
            reported.incrementAndGet();
            request.data().topicData().forEach(topic -> topic.partitionData().forEach(LyingProxy::forgetProducer));
            broker.write(frame);
            broker.read();
        }
        return received;
    }

    /** Turns its batches, in place, into those of a producer without idempotence. */
    private static void forgetProducer(ProduceRequestData.PartitionProduceData partition) {
        ByteBuffer records = ((MemoryRecords) partition.records()).buffer().slice();
        int begin = 0;
        while (begin < records.limit()) {
            int size = records.getInt(begin + Long.BYTES) + Long.BYTES + Integer.BYTES;
            for (int i = 0; i < PRODUCER_BYTES; i++) {
                records.put(begin + PRODUCER_POSITION + i, (byte) -1);
            }
            CRC32C crc = new CRC32C();
            crc.update(records.slice(begin + CHECKED_POSITION, size - CHECKED_POSITION));
            records.putInt(begin + CRC_POSITION, (int) crc.getValue());
            begin += size;
        }
    }

    private ProduceResponseData madeUp(ProduceRequest request) {
        ProduceResponseData response = new ProduceResponseData();
        request.data().topicData().forEach(topic -> {
            var topicResponse = new ProduceResponseData.TopicProduceResponse()
                    .setName(topic.name())
                    .setTopicId(topic.topicId());
            topic.partitionData().forEach(partition -> {
                String key = topic.topicId() + topic.name() + partition.index();
                topicResponse
                        .partitionResponses()
                        .add(new ProduceResponseData.PartitionProduceResponse()
                                .setIndex(partition.index())
                                .setBaseOffset(ends.getOrDefault(key, 0L) + 1)
                                .setLogStartOffset(0));
            });
            response.responses().add(topicResponse);
        });
        return response;
    }

    private ByteBuffer skip(RequestHeader header, ByteBuffer received) {
        FetchResponseData response = ((FetchResponse) body(header, received)).data();
        boolean isSpoiled = false;
        for (FetchResponseData.FetchableTopicResponse topic : response.responses()) {
            for (FetchResponseData.PartitionData partition : topic.partitions()) {
                ByteBuffer rest = afterFirst(partition);
                if (rest != null && !isSpoiled) {
                    partition.setRecords(MemoryRecords.readableRecords(rest));
                    isSpoiled = true;
                }
            }
        }
        if (!isSpoiled) {
            return received;
        }
        reported.incrementAndGet();
        return response(header, response);
    }

    private static @Nullable ByteBuffer afterFirst(FetchResponseData.PartitionData partition) {
        if (!(partition.records() instanceof MemoryRecords records)) {
            return null;
        }
        int count = 0;
        int firstBytes = 0;
        for (MutableRecordBatch batch : records.batches()) {
            firstBytes = count == 0 ? batch.sizeInBytes() : firstBytes;
            count++;
        }
        ByteBuffer all = records.buffer();
        return count < 2 ? null : all.slice(all.position() + firstBytes, all.remaining() - firstBytes);
    }

    private static org.apache.kafka.common.requests.AbstractResponse body(RequestHeader header, ByteBuffer received) {
        return org.apache.kafka.common.requests.AbstractResponse.parseResponse(received.duplicate(), header);
    }

    private static ByteBuffer response(RequestHeader header, ApiMessage message) {
        var head = header.toResponseHeader();
        return RequestUtils.serialize(head.data(), head.headerVersion(), message, header.apiVersion());
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : open) {
            socket.close();
        }
    }

    /** Frames of one connection. */
    private static final class Wire {
        private final DataInputStream in;
        private final DataOutputStream out;

        Wire(Socket socket) throws IOException {
            this.in = new DataInputStream(new java.io.BufferedInputStream(socket.getInputStream(), 1 << 16));
            this.out = new DataOutputStream(new java.io.BufferedOutputStream(socket.getOutputStream(), 1 << 16));
        }

        ByteBuffer read() throws IOException {
            byte[] frame = new byte[in.readInt()];
            in.readFully(frame);
            return ByteBuffer.wrap(frame);
        }

        void write(ByteBuffer frame) throws IOException {
            out.writeInt(frame.remaining());
            out.write(frame.array(), frame.arrayOffset() + frame.position(), frame.remaining());
            out.flush();
        }
    }
}
