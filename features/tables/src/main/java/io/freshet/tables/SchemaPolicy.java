// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables;

import io.freshet.broker.partition.RecordPolicy;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.api.SchemaChecks;
import io.freshet.schemas.api.SchemaChecks.Rule;
import io.freshet.schemas.api.SchemaId;
import io.freshet.tables.api.TableKeys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.requests.ProduceResponse.RecordError;
import org.apache.kafka.storage.internals.log.RecordValidationException;
import org.jspecify.annotations.Nullable;

/**
 * Rejects records whose schemas do not belong to the topic. A schema that this broker has not seen yet is fetched in the background, and
 * the producer retries the batch automatically.
 *
 * @param key the rule for keys, as {@code value} is for values; null if they have no schemas
 */
record SchemaPolicy(
        SchemaChecks checks, @Nullable Rule key, @Nullable Rule value) implements RecordPolicy {
    /** A batch may have millions of invalid records, and the response lists each error. */
    private static final int MAX_ERRORS = 100;

    private static final int MAX_DECODED_BYTES =
            (int) Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 32);

    @Override
    public void require(MemoryRecords records) {
        List<RecordError> errors = new ArrayList<>();
        for (MutableRecordBatch batch : records.batches()) {
            try (KeyValueReader reader = new KeyValueReader((DefaultRecordBatch) batch)) {
                for (int index = 0; errors.size() < MAX_ERRORS && reader.nextRecord(); index++) {
                    KeyValueReader.Field keyField = reader.nextField(bytesToRead(key));
                    KeyValueReader.Field valueField = reader.nextField(bytesToRead(value));
                    KeyValueReader.SchemaHeaders headers = reader.headers();
                    String problem = problem("key", key, keyField, headers.key());
                    problem = problem == null ? problem("value", value, valueField, headers.value()) : problem;
                    if (problem != null) {
                        errors.add(new RecordError(index, problem));
                    }
                }
            } catch (IOException e) {
                throw new InvalidRecordException("Failed to read the record batch: " + e.getMessage(), e);
            }
        }
        if (!errors.isEmpty()) {
            RecordError first = errors.get(0);
            throw new RecordValidationException(
                    new InvalidRecordException("Record " + first.batchIndex + " of the batch: " + first.message),
                    errors);
        }
    }

    private static int bytesToRead(@Nullable Rule rule) {
        return rule != null && rule.isDecoded() ? MAX_DECODED_BYTES : SchemaId.MAX_BYTES;
    }

    private @Nullable String problem(
            String part, @Nullable Rule rule, KeyValueReader.@Nullable Field field, byte @Nullable [] header) {
        if (rule == null || field == null) {
            return null;
        }
        if (rule.isDecoded() && field.sizeBytes() > MAX_DECODED_BYTES) {
            return "its " + part + " has " + field.sizeBytes() + " bytes, but " + TableKeys.SCHEMA_POLICY
                    + "=full decodes at most " + MAX_DECODED_BYTES
                    + ". Send smaller records, or increase the broker's heap";
        }
        String problem;
        try {
            problem = checks.problem(rule, ByteBuffer.wrap(SchemaId.prefixed(header, field.prefix())));
        } catch (FreshetException e) {
            if (e.kind() == ErrorKind.UNAVAILABLE) {
                throw new TimeoutException(e.getMessage(), e);
            }
            if (e.kind() != ErrorKind.INVALID) {
                throw e;
            }
            problem = e.getMessage();
        }
        return problem == null
                ? null
                : "its " + part + " is rejected by " + TableKeys.SCHEMA_POLICY + ". " + problem
                        + ". Use a schema registry serializer, and register the schema under the subject "
                        + rule.subject();
    }
}
