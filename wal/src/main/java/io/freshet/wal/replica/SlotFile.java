// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A file of slots from any WALs, appended in groups with one sync each; see wal/design/formats.md. Files are reused, because syncing an
 * overwrite is faster than syncing an append. Each use has a random salt in the file name and in its headers, so neither earlier
 * contents nor the bytes of a record can pass for a slot. Used by one thread at a time.
 */
final class SlotFile {
    private static final Pattern NAME = Pattern.compile("(.+)-([0-9a-f]{16})\\.slots");

    private static final int SALT_AT = 4;
    private static final int LENGTH_AT = 12;
    private static final int HEADER_BYTES = 44;
    private static final int SLOT_ALIGNMENT = 64;
    /** A group shares no block with an earlier one, which a torn write could damage. */
    private static final int GROUP_ALIGNMENT = ReplicaDisk.BLOCK_BYTES;

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(GROUP_ALIGNMENT);

    private final ReplicaDisk.File file;
    private final String mark;
    private final long salt;
    private final CRC32C crc = new CRC32C();

    private int endPosition;
    private int slotCount;

    record Slot(Replica.Key wal, long number, List<ByteBuffer> body, int sizeBytes) {}

    record Location(SlotFile file, int position, int sizeBytes) {
        ByteBuffer read() throws IOException {
            return file.file.read(position, sizeBytes);
        }
    }

    interface Visitor {
        void found(Replica.Key wal, long number, Location location);
    }

    SlotFile(ReplicaDisk disk, String mark, long salt) throws IOException {
        this.mark = mark;
        this.salt = salt;
        this.file = disk.open(name(mark, salt));
    }

    /** Empty if {@code name} is not that of such a file. */
    static Optional<SlotFile> open(ReplicaDisk disk, String name) throws IOException {
        Matcher fields = NAME.matcher(name);
        return fields.matches()
                ? Optional.of(new SlotFile(disk, fields.group(1), HexFormat.fromHexDigitsToLong(fields.group(2))))
                : Optional.empty();
    }

    static String name(String mark, long salt) {
        return mark + "-" + HexFormat.of().toHexDigits(salt) + ".slots";
    }

    String name() {
        return name(mark, salt);
    }

    static String markOf(String name) {
        return name.substring(0, name.lastIndexOf('-'));
    }

    /** The number of synced slots, up to the first that is missing. */
    int slotCount() {
        return slotCount;
    }

    int endPosition() {
        return endPosition;
    }

    /**
     * Visits the slots once they are durable. After a failure, the file must only be read.
     *
     * @param expectsReads whether the slots should stay in the page cache
     */
    void append(List<Slot> group, boolean expectsReads, Visitor visitor) throws IOException {
        List<ByteBuffer> parts = new ArrayList<>();
        int[] positions = new int[group.size()];
        int position = endPosition;
        for (int i = 0; i < positions.length; i++) {
            Slot slot = group.get(i);
            position = pad(parts, position, align(position, SLOT_ALIGNMENT));
            parts.add(header(slot, slotCount + i));
            slot.body.forEach(part -> parts.add(part.duplicate()));
            positions[i] = position + HEADER_BYTES;
            position = positions[i] + slot.sizeBytes;
        }
        position = pad(parts, position, align(Math.max(position, endPosition + 1), GROUP_ALIGNMENT));
        if (expectsReads) {
            file.write(endPosition, parts);
        } else {
            file.writeUncached(endPosition, parts);
        }
        file.sync();
        endPosition = position;
        slotCount += positions.length;
        for (int i = 0; i < positions.length; i++) {
            Slot slot = group.get(i);
            visitor.found(slot.wal, slot.number, new Location(this, positions[i], slot.sizeBytes));
        }
    }

    private ByteBuffer header(Slot slot, int index) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).position(SALT_AT);
        header.putLong(salt).putInt(slot.sizeBytes).putInt(index).putInt(slotCount);
        header.putInt(slot.wal.brokerId()).putLong(slot.wal.walEpoch()).putLong(slot.number);
        crc.reset();
        crc.update(header.position(SALT_AT));
        slot.body.forEach(part -> crc.update(part.duplicate()));
        return header.putInt(0, (int) crc.getValue()).rewind();
    }

    private static int pad(List<ByteBuffer> parts, int from, int to) {
        if (to > from) {
            parts.add(ZEROS.slice(0, to - from));
        }
        return to;
    }

    private static int align(int position, int alignment) {
        return (position + alignment - 1) & -alignment;
    }

    /** Visits the valid slots. Returns false if one of them shows that a slot was damaged after it had been synced. */
    boolean recover(Visitor visitor) throws IOException {
        file.sync(); // a process that crashed can have left slots in the page cache
        ByteBuffer bytes = file.read(0, Math.toIntExact(file.sizeBytes()));
        boolean isIntact = true;
        int position = 0;
        while (position + HEADER_BYTES <= bytes.limit()) {
            if (!isValid(bytes, position)) {
                position += SLOT_ALIGNMENT;
                continue;
            }
            int sizeBytes = bytes.position(position + LENGTH_AT).getInt();
            int index = bytes.getInt();
            int syncedBefore = bytes.getInt();
            isIntact &= syncedBefore <= slotCount;
            slotCount += index == slotCount ? 1 : 0;
            Replica.Key wal = new Replica.Key(bytes.getInt(), bytes.getLong(), mark);
            visitor.found(wal, bytes.getLong(), new Location(this, position + HEADER_BYTES, sizeBytes));
            position = align(position + HEADER_BYTES + sizeBytes, SLOT_ALIGNMENT);
        }
        return isIntact;
    }

    private boolean isValid(ByteBuffer bytes, int position) {
        int sizeBytes = bytes.getInt(position + LENGTH_AT);
        if (bytes.getLong(position + SALT_AT) != salt
                || sizeBytes < 0
                || sizeBytes > bytes.limit() - position - HEADER_BYTES) {
            return false;
        }
        crc.reset();
        crc.update(bytes.slice(position + SALT_AT, HEADER_BYTES - SALT_AT + sizeBytes));
        return bytes.getInt(position) == (int) crc.getValue();
    }

    void close() throws IOException {
        file.close();
    }
}
