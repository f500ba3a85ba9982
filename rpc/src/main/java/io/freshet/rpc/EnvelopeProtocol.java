// SPDX-License-Identifier: Apache-2.0
package io.freshet.rpc;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.EnvelopeRequest;

/** The protocols that share Kafka's ENVELOPE request. The first byte identifies one, so a request can be authorized before it is parsed. */
public enum EnvelopeProtocol {
    /** From the command line to a broker: JSON. */
    OPERATOR_COMMAND(1, true),
    /** Between brokers: the number of a subject, and a binary body. */
    BROKER_CALL(2, true),
    /** To the controller listener of the active controller: a binary frame with the magic FRCQ. */
    METADATA_COMMAND('F', false),
    /** To the controller listener of a voter, or the inter-broker listener of another broker: a request to its WAL replica. */
    WAL_REPLICA('W', true),
    /** Between brokers: a JSON object. */
    BROKER_QUERY('{', false);

    private final byte firstByte;
    /** Whether the first byte precedes the message, instead of being part of it. */
    private final boolean isPrefix;

    EnvelopeProtocol(int firstByte, boolean isPrefix) {
        this.firstByte = (byte) firstByte;
        this.isPrefix = isPrefix;
    }

    public EnvelopeRequest.Builder wrap(byte[] message) {
        return wrap(List.of(ByteBuffer.wrap(message)));
    }

    /** Copies the parts of a message into a request. */
    public EnvelopeRequest.Builder wrap(List<ByteBuffer> parts) {
        WireWriter data = new WireWriter();
        if (isPrefix) {
            data.writeByte(firstByte);
        }
        return new EnvelopeRequest.Builder(data.writeRaw(parts).written(), new byte[0], new byte[0]);
    }

    /** Like {@link #wrap}, but sends the parts without copying them. They must not change until the request has ended. */
    public AbstractRequest.Builder<EnvelopeRequest> gather(List<ByteBuffer> parts) {
        return new GatheredEnvelope(isPrefix ? new byte[] {firstByte} : new byte[0], parts);
    }

    public boolean matches(EnvelopeRequest envelope) {
        ByteBuffer data = envelope.requestData();
        return data.hasRemaining() && data.get(data.position()) == firstByte;
    }

    /** Returns a view of the message in a request that {@link #matches}. */
    public ByteBuffer unwrap(EnvelopeRequest envelope) {
        return envelope.requestData().slice().position(isPrefix ? 1 : 0).slice();
    }
}
