// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.record;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** Kafka's metadata records and ours in one frame. Stateless. */
public final class MetadataLogSerde extends MetadataRecordSerde {
    private static final MetadataLogSerde SERDE = new MetadataLogSerde();

    @Override
    public ApiMessage apiMessageFor(short apiKey) {
        return apiKey >= FreshetRecord.FIRST_API_KEY ? FreshetRecord.forApiKey(apiKey) : super.apiMessageFor(apiKey);
    }

    /** Decodes the value of a log record if it is of the kind {@code apiKey}. Reads only the first bytes of other records. */
    public static <T extends FreshetRecord> Optional<T> readIf(short apiKey, Class<T> type, ByteBuffer value) {
        ByteBuffer frame = value.duplicate();
        ByteUtils.readUnsignedVarint(frame); // the frame version
        if (ByteUtils.readUnsignedVarint(frame) != apiKey) {
            return Optional.empty();
        }
        return Optional.of(type.cast(SERDE.read(new ByteBufferAccessor(value.duplicate()), value.remaining())
                .message()));
    }

    /** The value of the log record for {@code record}. */
    public static ByteBuffer encode(ApiMessageAndVersion record) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        ByteBuffer value = ByteBuffer.allocate(SERDE.recordSize(record, cache));
        SERDE.write(record, cache, new ByteBufferAccessor(value));
        return value.flip();
    }
}
