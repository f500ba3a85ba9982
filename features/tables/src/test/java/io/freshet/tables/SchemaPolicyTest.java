// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.freshet.schemas.api.SchemaChecks;
import io.freshet.schemas.api.SchemaChecks.Rule;
import io.freshet.schemas.api.SchemaId;
import io.freshet.schemas.api.SchemaSource;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class SchemaPolicyTest {
    private static final SchemaSource REGISTRY = new SchemaSource.External("http://registry");

    @Test
    void readsKeysAndValuesWithoutLoadingHeaders() {
        Header[] headers = new Header[500_000];
        Arrays.fill(headers, new RecordHeader("", null));
        MemoryRecords records = MemoryRecords.withRecords(
                Compression.gzip().build(),
                new SimpleRecord(1, bytes("first key"), bytes("first value"), headers),
                new SimpleRecord(2, null, bytes("second value")),
                new SimpleRecord(3, bytes("k"), null));
        List<String> seen = new ArrayList<>();
        SchemaChecks checks = (rule, bytes) -> {
            seen.add(StandardCharsets.UTF_8.decode(bytes).toString());
            return null;
        };
        SchemaPolicy policy =
                new SchemaPolicy(checks, new Rule(REGISTRY, "key", false), new Rule(REGISTRY, "value", true));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long before = threads.getCurrentThreadAllocatedBytes();
        policy.require(records);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(8 << 20);
        assertThat(seen).containsExactly("first key", "first value", "second value", "k");
    }

    @Test
    void theLastSchemaIdHeaderPrecedesTheData() {
        Header[] headers = {
            new RecordHeader(SchemaId.VALUE_HEADER, bytes("\0old!")),
            new RecordHeader(SchemaId.VALUE_HEADER + "2", bytes("other")),
            new RecordHeader(SchemaId.KEY_HEADER, bytes("\0keys")),
            new RecordHeader(SchemaId.VALUE_HEADER, bytes("\0last"))
        };
        List<String> seen = new ArrayList<>();
        SchemaChecks checks = (rule, bytes) -> {
            seen.add(StandardCharsets.UTF_8.decode(bytes).toString());
            return null;
        };
        SchemaPolicy policy =
                new SchemaPolicy(checks, new Rule(REGISTRY, "key", true), new Rule(REGISTRY, "value", true));
        policy.require(MemoryRecords.withRecords(
                Compression.NONE, new SimpleRecord(1, bytes("k"), bytes("v"), headers), new SimpleRecord(bytes("w"))));
        assertThat(seen).containsExactly("\0keysk", "\0lastv", "w");

        Header[] tooShort = {new RecordHeader(SchemaId.VALUE_HEADER, bytes("\0ab"))};
        MemoryRecords records =
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, null, bytes("value"), tooShort));
        assertThatThrownBy(() -> policy.require(records)).hasMessageContaining("schema ID header");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
