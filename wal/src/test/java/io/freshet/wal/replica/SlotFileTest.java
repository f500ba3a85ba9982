// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlotFileTest {
    private static final Replica.Key WAL = new Replica.Key(5, 7, "disk.run");
    private static final long SALT = 0x0102030405060708L;
    private static final String NAME = "disk.run-0102030405060708.slots";

    @TempDir
    Path directory;

    /** Each character of a group is the body of one slot. */
    private void write(long salt, String... groups) throws IOException {
        SlotFile file = new SlotFile(new ReplicaDirectory(directory), WAL.mark(), salt);
        long number = 0;
        for (String group : groups) {
            List<SlotFile.Slot> slots = new ArrayList<>();
            for (byte body : group.getBytes(StandardCharsets.UTF_8)) {
                slots.add(new SlotFile.Slot(WAL, number++, List.of(ByteBuffer.wrap(new byte[] {body})), 1));
            }
            file.append(slots, false, (wal, slot, location) -> {});
        }
        file.close();
    }

    private void assertRecovers(String bodies, boolean isIntact) throws IOException {
        SlotFile file = SlotFile.open(new ReplicaDirectory(directory), NAME).orElseThrow();
        List<SlotFile.Location> locations = new ArrayList<>();
        assertThat(file.recover((wal, slot, location) -> locations.add(location)))
                .isEqualTo(isIntact);
        StringBuilder found = new StringBuilder();
        for (SlotFile.Location location : locations) {
            found.append(StandardCharsets.UTF_8.decode(location.read()));
        }
        file.close();
        assertThat(found).hasToString(bodies);
    }

    /** The sizes end before, at and after a block, and the direct writer's buffer. */
    @ParameterizedTest
    @CsvSource({"4051", "4052", "4053", "2097108", "2097109", "9000000"})
    void readsSeeEachWriteWhetherItUsedThePageCacheOrNot(int sizeBytes) throws IOException {
        Random random = new Random(sizeBytes);
        for (int use = 0; use < 2; use++) {
            SlotFile file = new SlotFile(new ReplicaDirectory(directory), WAL.mark(), SALT);
            for (int number = 0; number < 3; number++) {
                byte[] body = new byte[sizeBytes];
                random.nextBytes(body);
                List<ByteBuffer> parts = List.of(ByteBuffer.wrap(body, 0, 7), ByteBuffer.wrap(body, 7, sizeBytes - 7));
                List<SlotFile.Location> locations = new ArrayList<>();
                file.append(
                        List.of(new SlotFile.Slot(WAL, number, parts, sizeBytes)),
                        (use + number) % 2 == 0,
                        (wal, slot, location) -> locations.add(location));
                assertThat(locations.get(0).read().mismatch(ByteBuffer.wrap(body)))
                        .isEqualTo(-1);
            }
            file.close();
        }
    }

    @Test
    void theFormatIsStable() throws IOException {
        // Checksum, salt, size, index, slots in earlier groups, broker, WAL epoch, slot, body.
        // The first group has extended the file, so the second one does not.
        ByteBuffer golden = ByteBuffer.allocate(4096 + ReplicaDirectory.EXTENSION_BYTES)
                .put(
                        0,
                        hex(
                                "2484ab8f 0102030405060708 00000001 00000000 00000000 00000005 0000000000000007 0000000000000000 61"))
                .put(
                        64,
                        hex(
                                "09d84403 0102030405060708 00000001 00000001 00000000 00000005 0000000000000007 0000000000000001 62"))
                .put(
                        4096,
                        hex(
                                "018c3ee0 0102030405060708 00000001 00000002 00000002 00000005 0000000000000007 0000000000000002 63"));
        write(SALT, "ab", "c");
        assertThat(directory.resolve(NAME)).hasBinaryContent(golden.array());
        assertRecovers("abc", true);
    }

    private static byte[] hex(String fields) {
        return HexFormat.of().parseHex(fields.replace(" ", ""));
    }

    @ParameterizedTest
    @CsvSource({
        "0, bcd, false",
        "12, bcd, false",
        "13, bcd, false",
        "108, acd, false",
        "2000, abcd, true",
        "4140, abd, true",
        "4204, abc, true"
    })
    void anInvalidSlotIsDamageOnlyIfALaterGroupExists(int position, String bodies, boolean isIntact)
            throws IOException {
        write(SALT, "ab", "cd");
        byte[] bytes = Files.readAllBytes(directory.resolve(NAME));
        bytes[position] ^= (byte) 0x80;
        Files.write(directory.resolve(NAME), bytes);
        assertRecovers(bodies, isIntact);
    }

    @ParameterizedTest
    @CsvSource({"0, ''", "4100, ab", "4140, ab", "4141, abc"})
    void aTruncatedFileIsATornTail(int sizeBytes, String bodies) throws IOException {
        write(SALT, "ab", "cd");
        Files.write(directory.resolve(NAME), Arrays.copyOf(Files.readAllBytes(directory.resolve(NAME)), sizeBytes));
        assertRecovers(bodies, true);
    }

    @Test
    void aReusedFileHasNoneOfItsEarlierSlots() throws IOException {
        write(1, "ab", "cd", "e");
        new ReplicaDirectory(directory).rename(SlotFile.name(WAL.mark(), 1), NAME);
        assertRecovers("", true);
        write(SALT, "x");
        assertRecovers("x", true);
    }
}
