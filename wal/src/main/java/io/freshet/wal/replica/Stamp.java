// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/**
 * What a replica's disk must contain; see wal/design/formats.md. Stamps alternate between two files, so a torn write leaves the previous one.
 *
 * @param sequence grows with each write
 * @param counter grows before each report to the quorum
 * @param intactMarks the marks under which no slot is known to be lost
 * @param slotCounts the number of synced slots in each needed file
 */
record Stamp(long sequence, long counter, Set<String> intactMarks, Map<String, Integer> slotCounts) {
    static final Stamp NONE = new Stamp(0, 0, Set.of(), Map.of());

    private static final List<String> FILES = List.of("stamp-0", "stamp-1");
    private static final int HEADER_BYTES = 8;

    /** The newest valid one. */
    static Stamp read(ReplicaDisk disk) throws IOException {
        Stamp newest = NONE;
        for (String name : FILES) {
            if (disk.exists(name)) {
                try (ReplicaDisk.File file = disk.open(name)) {
                    file.sync(); // the next write can tear the other file
                    Stamp found = decode(file.read(0, Math.toIntExact(file.sizeBytes())));
                    newest = found.sequence > newest.sequence ? found : newest;
                }
            }
        }
        return newest;
    }

    private static Stamp decode(ByteBuffer bytes) throws IOException {
        int sizeBytes = bytes.limit() < HEADER_BYTES ? 0 : bytes.getInt(Integer.BYTES);
        if (sizeBytes <= 0 || sizeBytes > bytes.limit() - HEADER_BYTES) {
            return NONE;
        }
        byte[] body = new byte[sizeBytes];
        bytes.get(HEADER_BYTES, body);
        if (bytes.getInt(0) != checksum(body)) {
            return NONE;
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(body));
        Stamp stamp = new Stamp(in.readLong(), in.readLong(), new HashSet<>(), new HashMap<>());
        for (int count = in.readInt(); count > 0; count--) {
            stamp.intactMarks.add(in.readUTF());
        }
        for (int count = in.readInt(); count > 0; count--) {
            stamp.slotCounts.put(in.readUTF(), in.readInt());
        }
        return stamp;
    }

    void write(ReplicaDisk disk) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(sequence);
        out.writeLong(counter);
        out.writeInt(intactMarks.size());
        for (String mark : new TreeSet<>(intactMarks)) {
            out.writeUTF(mark);
        }
        out.writeInt(slotCounts.size());
        for (Map.Entry<String, Integer> file : new TreeMap<>(slotCounts).entrySet()) {
            out.writeUTF(file.getKey());
            out.writeInt(file.getValue());
        }
        byte[] body = bytes.toByteArray();
        ByteBuffer header =
                ByteBuffer.allocate(HEADER_BYTES).putInt(checksum(body)).putInt(body.length);
        try (ReplicaDisk.File file = disk.open(FILES.get((int) (sequence % FILES.size())))) {
            file.write(0, List.of(header.flip(), ByteBuffer.wrap(body)));
            file.sync();
        }
    }

    private static int checksum(byte[] body) {
        CRC32C crc = new CRC32C();
        crc.update(body);
        return (int) crc.getValue();
    }
}
