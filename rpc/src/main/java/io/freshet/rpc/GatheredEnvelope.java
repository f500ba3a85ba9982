// SPDX-License-Identifier: Apache-2.0
package io.freshet.rpc;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** An ENVELOPE request whose data is in several buffers. Kafka's own class takes only one. */
final class GatheredEnvelope extends AbstractRequest.Builder<EnvelopeRequest> {
    /** An empty principal, an empty client address, and no tagged fields. */
    private static final byte[] OTHER_FIELDS = {1, 1, 0};

    private final byte[] prefix;
    private final List<ByteBuffer> parts;
    private final int partBytes;

    GatheredEnvelope(byte[] prefix, List<ByteBuffer> parts) {
        super(ApiKeys.ENVELOPE, (short) 0);
        this.prefix = prefix;
        this.parts = parts;
        this.partBytes = parts.stream().mapToInt(ByteBuffer::remaining).sum();
    }

    @Override
    public EnvelopeRequest build(short version) {
        return new EnvelopeRequest(new Data(), version);
    }

    private final class Data extends EnvelopeRequestData {
        private final int compactLength = prefix.length + partBytes + 1;

        @Override
        public void addSize(MessageSizeAccumulator size, ObjectSerializationCache cache, short version) {
            size.addBytes(ByteUtils.sizeOfUnsignedVarint(compactLength) + prefix.length + OTHER_FIELDS.length);
            size.addZeroCopyBytes(partBytes);
        }

        @Override
        public void write(Writable out, ObjectSerializationCache cache, short version) {
            out.writeUnsignedVarint(compactLength);
            out.writeByteArray(prefix);
            parts.forEach(out::writeByteBuffer);
            out.writeByteArray(OTHER_FIELDS);
        }
    }
}
