// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.checkpoint;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** A checkpoint or one of its state blocks, with a checksum. It has the same bytes in requests, in responses and on a disk. */
record Frame(Key key, ByteBuffer bytes) {
    static final int HEADER_BYTES = 33;
    static final int MAX_BYTES = 64 << 20;

    private static final int CHECKED_POSITION = 8;
    private static final byte CHECKPOINT = 1;
    private static final byte BLOCK = 2;

    /** @param id the size and CRC32C of a block, or the {@link CheckpointCopy#objectId} of a checkpoint */
    record Key(boolean isBlock, long streamId, long endOffset, long id) {}

    static Frame of(Key key, int payloadBytes, Consumer<ByteBuffer> payload) {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + payloadBytes);
        out.putInt(out.capacity()).putInt(0).put(key.isBlock ? BLOCK : CHECKPOINT);
        payload.accept(out.putLong(key.streamId).putLong(key.endOffset).putLong(key.id));
        out.flip();
        return new Frame(key, out.putInt(Integer.BYTES, checksum(out)));
    }

    /** Fails with CORRUPT unless {@code bytes} are a sequence of intact frames. */
    static List<Frame> split(ByteBuffer bytes) {
        List<Frame> frames = new ArrayList<>();
        for (int position = bytes.position(); position < bytes.limit(); ) {
            int left = bytes.limit() - position;
            int sizeBytes = left < HEADER_BYTES ? 0 : bytes.getInt(position);
            frames.add(parse(bytes.slice(position, Math.max(0, Math.min(left, sizeBytes)))));
            position += sizeBytes;
        }
        return frames;
    }

    /** Fails with CORRUPT unless the whole buffer is one intact frame. */
    static Frame parse(ByteBuffer bytes) {
        if (bytes.limit() < HEADER_BYTES
                || bytes.getInt(0) != bytes.limit()
                || bytes.getInt(Integer.BYTES) != checksum(bytes)) {
            throw new FreshetException(ErrorKind.CORRUPT, "The copy of a checkpoint has a wrong length or CRC32C");
        }
        ByteBuffer in = bytes.duplicate().position(CHECKED_POSITION);
        return new Frame(new Key(in.get() == BLOCK, in.getLong(), in.getLong(), in.getLong()), bytes);
    }

    static ByteBuffer join(List<Frame> frames) {
        ByteBuffer out =
                ByteBuffer.allocate(frames.stream().mapToInt(Frame::sizeBytes).sum());
        frames.forEach(frame -> out.put(frame.bytes.duplicate()));
        return out.flip();
    }

    private static int checksum(ByteBuffer frame) {
        CRC32C crc = new CRC32C();
        crc.update(frame.duplicate().position(CHECKED_POSITION));
        return (int) crc.getValue();
    }

    int sizeBytes() {
        return bytes.limit();
    }

    int crc() {
        return bytes.getInt(Integer.BYTES);
    }

    ByteBuffer payload() {
        return bytes.duplicate().position(HEADER_BYTES);
    }
}
