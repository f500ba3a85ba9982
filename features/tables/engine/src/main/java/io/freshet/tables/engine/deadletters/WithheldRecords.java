// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.deadletters;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * The dead letters of a table that excludes fields. A bad record cannot be searched for them, so its dead letter has a note in place of the
 * value, and a replay reads the topic. The note is not null, because release 0.5.0 would replay that as a tombstone.
 */
public final class WithheldRecords {
    private static final byte[] NOTE =
            "(not stored, because the table excludes fields)".getBytes(StandardCharsets.UTF_8);

    private WithheldRecords() {}

    public static ConsumerRecord<byte @Nullable [], byte @Nullable []> of(
            ConsumerRecord<byte @Nullable [], byte @Nullable []> record, boolean hidesKey, boolean hidesHeaders) {
        return new ConsumerRecord<>(
                record.topic(),
                record.partition(),
                record.offset(),
                record.timestamp(),
                record.timestampType(),
                hidesKey ? 0 : record.serializedKeySize(),
                NOTE.length,
                hidesKey ? null : record.key(),
                NOTE.clone(),
                hidesHeaders ? new RecordHeaders() : record.headers(),
                Optional.empty());
    }

    /** The JSON parser quotes the text at which it fails. */
    public static String reason(String reason) {
        return reason.replaceFirst("token '[^']*'", "token");
    }

    public static boolean isOne(ConsumerRecord<byte @Nullable [], byte @Nullable []> record) {
        return Arrays.equals(record.value(), NOTE);
    }
}
