// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.common.buffer.BackingMemory;
import io.freshet.common.buffer.SharedBytes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResponseMemoryTest extends ServerOnSockets {
    private static final int MIB = 1 << 20;
    private static final ResponseMemory.Limits LIMITS = new ResponseMemory.Limits(64L * MIB, 16L * MIB);

    private final ResponseMemory memory = new ResponseMemory(LIMITS);

    /** A slice of a larger buffer. */
    private record Part(int sizeBytes, BackingMemory backing) implements SharedBytes {
        @Override
        public ByteBuffer view() {
            return ByteBuffer.wrap(randomBytes(sizeBytes));
        }

        @Override
        public SharedBytes retain() {
            return this;
        }

        @Override
        public void release() {}
    }

    private static List<SharedBytes> partsOfFrames(int count, int sizeBytes, int frameBytes) {
        return Stream.<SharedBytes>generate(() -> new Part(sizeBytes, new BackingMemory(frameBytes)))
                .limit(count)
                .toList();
    }

    @Test
    void sharedBuffersAreChargedOnceAndNotCopied() {
        List<SharedBytes> slices = partsOfFrames(10, 8192, MIB);
        List<ResponseMemory.Account> accounts =
                Stream.generate(memory::open).limit(100).toList();

        accounts.forEach(account -> assertThat(account.keep(slices, 10 * 8192)).isSameAs(slices));

        assertThat(memory.usedBytes()).isEqualTo(10L * MIB + 1000 * ResponseMemory.HANDLE_BYTES);
        accounts.forEach(ResponseMemory.Account::close);
        assertThat(memory.usedBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"125, 8192, 1048576", "5000, 88, 88"})
    void slicesThatCostManyTimesTheirSizeAreCopied(int count, int sizeBytes, int frameBytes) {
        List<SharedBytes> kept = memory.open().keep(partsOfFrames(count, sizeBytes, frameBytes), count * sizeBytes);

        assertThat(kept).hasSize(1);
        assertThat(bytesOf(kept.get(0).view())).hasSize(count * sizeBytes).endsWith(randomBytes(sizeBytes));
        assertThat(memory.usedBytes()).isBetween((long) count * sizeBytes, 5L * count * sizeBytes / 4);
        kept.forEach(SharedBytes::release);
    }

    @Test
    void responsesShrinkUntilOnlySmallOnesPass() {
        int previousBytes = 64 * MIB / 3;
        while (memory.usedBytes() < LIMITS.totalBytes()) {
            ResponseMemory.Account unread = memory.open();
            assertThat(unread.maxBytes()).isBetween(MIB, previousBytes);
            previousBytes = unread.maxBytes();
            unread.charge(previousBytes);
        }
        CountedBytes large = new CountedBytes(MIB);

        assertThat(memory.open().keep(List.of(large.retain()), MIB)).isEmpty();
        assertThat(large.references).hasValue(0);
        assertThat(memory.open().keep(partsOfFrames(1, 100, 100), 100)).hasSize(1);
    }

    @Test
    void largeBatchesLeaveRoomForOtherResponses() {
        memory.open().charge(49L * MIB);

        assertThat(memory.open().keep(partsOfFrames(1, 8 * MIB, 8 * MIB), 8 * MIB))
                .isEmpty();
        assertThat(memory.open().keep(partsOfFrames(1, MIB, MIB), MIB)).hasSize(1);
    }

    @Test
    void aClientThatReadsInBurstsIsNotDisconnected() throws Exception {
        CountedBytes records = new CountedBytes(32 * MIB);
        start(config().withResponses(LIMITS), request -> {
            request.responseMemory().charge(LIMITS.totalBytes());
            request.respond(fetchResponse(records));
        });
        try (Socket client = new Socket()) {
            client.setReceiveBufferSize(64 << 10);
            client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            client.getOutputStream().write(RawClient.frame(fetch(), 1));

            for (int burst = 0; burst < 3; burst++) {
                await().during(Duration.ofMillis(2200)).until(() -> errors("stalled") == 0);
                assertThat(client.getInputStream().readNBytes(10 * MIB)).hasSize(10 * MIB);
            }
        }
    }

    @Test
    void clientsThatDoNotReadAreDisconnectedOnlyAsFarAsNecessary() throws Exception {
        CountedBytes records = new CountedBytes(28 * MIB);
        start(config().withResponses(LIMITS), request -> {
            request.responseMemory().charge(records.sizeBytes());
            request.respond(fetchResponse(records));
        });
        try (RawClient first = new RawClient(port);
                RawClient second = new RawClient(port)) {
            first.send(RawClient.frame(fetch(), 1));
            second.send(RawClient.frame(fetch(), 2));

            await().atMost(Duration.ofSeconds(30))
                    .during(Duration.ofSeconds(2))
                    .until(() -> errors("stalled") == 1 && records.references.get() == 1);
        }
    }
}
