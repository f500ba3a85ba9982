// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.console.RecordPages.Page;
import io.freshet.broker.console.RecordRows.Row;
import io.freshet.broker.fake.ScriptedPartition;
import io.freshet.common.runtime.Clock;
import io.freshet.common.table.TableEngines;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

/** Searches of several pages through partitions with gaps. */
class RecordSearchTest {
    private static final Payloads PLAIN = new Payloads("", TableEngines::texts, false);

    private final RecordSearch search = new RecordSearch(Runnable::run, Clock.system());

    private static ScriptedPartition partition(int number) {
        return new ScriptedPartition(new TopicIdPartition(new Uuid(1, 2), number, "t"));
    }

    private static SimpleRecord record(long timestampMs, String key, String value) {
        return new SimpleRecord(
                timestampMs,
                key.getBytes(StandardCharsets.UTF_8),
                value.getBytes(StandardCharsets.UTF_8),
                new Header[] {new RecordHeader("trace", ("id-" + key).getBytes(StandardCharsets.UTF_8))});
    }

    private static MemoryRecords batch(long baseOffset, SimpleRecord... records) {
        return MemoryRecords.withRecords(baseOffset, Compression.gzip().build(), records);
    }

    private Page page(List<ScriptedPartition> partitions, Map<String, String> parameters) {
        RecordQuery query = RecordQuery.of("t", parameters);
        return RecordPages.merge(
                query, search.find(partitions, query, PLAIN).join().partitions(), Map.of());
    }

    /** All pages, one after the other, as "partition:offset". */
    private List<String> allPages(List<ScriptedPartition> partitions, Map<String, String> parameters, int limit) {
        List<String> seen = new ArrayList<>();
        Map<String, String> asked = new HashMap<>(parameters);
        asked.put("limit", Integer.toString(limit));
        for (int pages = 0; pages < 1_000; pages++) {
            Page page = page(partitions, asked);
            assertThat(page.records()).hasSizeLessThanOrEqualTo(limit);
            for (Row row : page.records()) {
                seen.add(row.partition() + ":" + row.offset());
            }
            if (page.isDone()) {
                return seen;
            }
            asked.put("at", page.next());
        }
        throw new AssertionError("The search does not end; it has seen " + seen);
    }

    @RepeatedTest(40)
    void pagesHaveEachMatchOnceAndInOrder(RepetitionInfo run) {
        Random random = new Random(20261222L + run.getCurrentRepetition());
        List<ScriptedPartition> partitions = new ArrayList<>();
        Map<Integer, List<String>> expected = new TreeMap<>();
        for (int number = 0; number < 1 + random.nextInt(4); number++) {
            ScriptedPartition partition = partition(number);
            List<String> matches = new ArrayList<>();
            long offset = random.nextInt(5);
            partition.logStartOffset = offset;
            for (int batches = random.nextInt(12); batches > 0; batches--) {
                SimpleRecord[] records = new SimpleRecord[1 + random.nextInt(9)];
                for (int i = 0; i < records.length; i++) {
                    boolean isMatch = random.nextInt(3) == 0;
                    records[i] = record(random.nextInt(1000), "k" + i, isMatch ? "Find Me" : "other");
                    if (isMatch) {
                        matches.add(number + ":" + (offset + i));
                    }
                }
                partition.add(batch(offset, records));
                offset += records.length;
            }
            partition.advance();
            partitions.add(partition);
            expected.put(number, matches);
        }
        int limit = 1 + random.nextInt(7);
        Map<Integer, List<String>> forwards = byPartition(
                allPages(partitions, Map.of("start", "oldest", "value", "find me"), limit), expected.keySet());
        assertThat(forwards).isEqualTo(expected);
        Map<Integer, List<String>> backwards = byPartition(
                allPages(partitions, Map.of("start", "newest", "value", "find me"), limit), expected.keySet());
        backwards.values().forEach(Collections::reverse);
        assertThat(backwards).isEqualTo(expected);
    }

    private static Map<Integer, List<String>> byPartition(List<String> seen, Iterable<Integer> partitions) {
        Map<Integer, List<String>> sorted = new TreeMap<>();
        partitions.forEach(number -> sorted.put(number, new ArrayList<>()));
        seen.forEach(id -> sorted.computeIfAbsent(
                        Integer.parseInt(id.substring(0, id.indexOf(':'))), number -> new ArrayList<>())
                .add(id));
        return sorted;
    }

    @Test
    void theNewestComeFirstWithoutReadingTheRest() {
        ScriptedPartition partition = partition(0);
        for (int i = 0; i < 200; i++) {
            partition.add(batch(i, record(i, "k" + i, "v")));
        }
        partition.advance();
        Page page = page(List.of(partition), Map.of("limit", "3"));
        assertThat(page.records()).extracting(Row::offset).containsExactly(199L, 198L, 197L);
        assertThat(page.left()).isEqualTo(197);
        assertThat(page.next()).isEqualTo("0:197");
        assertThat(partition.reads).isEqualTo(1);
    }

    @Test
    void aLiveViewShowsTheNewestAndSaysWhatItLeftOut() {
        ScriptedPartition busy = partition(0);
        for (int i = 0; i < 1_000; i++) {
            busy.add(batch(i, record(i, "k" + i, "v")));
        }
        busy.advance();
        ScriptedPartition slow = partition(1)
                .add(batch(0, record(1, "a", "v"), record(5_000, "b", "v")))
                .advance();
        Map<String, String> live = Map.of("start", "end", "latest", "true", "limit", "10", "at", "0:100,1:0");
        Page page = page(List.of(busy, slow), live);
        assertThat(page.records())
                .extracting(row -> row.partition() + ":" + row.offset())
                .containsExactly("1:0", "0:992", "0:993", "0:994", "0:995", "0:996", "0:997", "0:998", "0:999", "1:1");
        assertThat(page.skipped()).isEqualTo(892);
        assertThat(page.next()).isEqualTo("0:1000,1:2");
        assertThat(busy.reads).isEqualTo(1);
        assertThat(page(List.of(busy, slow), Map.of("start", "end", "limit", "3", "at", "0:100,1:2"))
                        .records())
                .as("whoever does not ask for the latest gets all")
                .extracting(Row::offset)
                .containsExactly(100L, 101L, 102L);
    }

    @Test
    void sharesOfALiveViewFillItsRoom() {
        assertThat(LiveShare.of(new long[] {5, 900, 0, 700}, 100)).isEqualTo(47);
        assertThat(LiveShare.of(new long[] {5, 3}, 100)).isGreaterThanOrEqualTo(5);
        assertThat(LiveShare.of(new long[500], 100)).isPositive();
    }

    @Test
    void filtersLookWhereTheyAreTold() {
        ScriptedPartition partition = partition(0)
                .add(batch(0, record(10, "apple", "red"), record(20, "pear", "apple"), record(30, "plum", "blue")))
                .advance();
        List<ScriptedPartition> all = List.of(partition);
        assertThat(allPages(all, Map.of("start", "oldest", "text", "APPLE"), 10))
                .containsExactly("0:0", "0:1");
        assertThat(allPages(all, Map.of("start", "oldest", "key", "apple"), 10)).containsExactly("0:0");
        assertThat(allPages(all, Map.of("start", "oldest", "header", "trace=id-pl"), 10))
                .containsExactly("0:2");
        assertThat(allPages(all, Map.of("start", "oldest", "from", "20", "until", "25"), 10))
                .containsExactly("0:1");
        assertThat(allPages(all, Map.of("start", "end"), 10)).isEmpty();
    }

    @Test
    void bytesOfUsersAreShownAsTheyAre() {
        byte[] avro = {0, 0, 0, 0, 42, 'h', 'i'};
        assertThat(PLAIN.read(ByteBuffer.wrap(avro), 100))
                .isEqualTo(new RecordRows.Bytes("hi", true, false, 7, 42, null, null));
        assertThat(PLAIN.read(ByteBuffer.wrap(new byte[] {(byte) 0xff, 1}), 100))
                .isEqualTo(new RecordRows.Bytes("/wE=", false, false, 2, -1, null, null));
        assertThat(PLAIN.read(ByteBuffer.wrap("aäb".getBytes(StandardCharsets.UTF_8)), 2))
                .isEqualTo(new RecordRows.Bytes("a", true, true, 4, -1, null, null));
        assertThat(PLAIN.read(null, 100).text()).isNull();
    }

    @Test
    void wrongParametersAreNamed() {
        assertThatThrownBy(() -> RecordQuery.of("t", Map.of("start", "middle"))).hasMessageContaining("middle");
        assertThatThrownBy(() -> RecordQuery.of("t", Map.of("at", "0-7"))).hasMessageContaining("0-7");
        assertThatThrownBy(() -> RecordQuery.of("t", Map.of("limit", "x"))).hasMessageContaining("limit=x");
    }
}
