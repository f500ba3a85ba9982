// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.inspect;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.LiveObject;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Decides whether a data object is intact, with few requests even if its blocks are small. Blocks. */
public final class ObjectCheck {
    private static final int WINDOW_BYTES = 1 << 20;

    private ObjectCheck() {}

    /** Returns the first damage. A finding is confirmed with a second read, because bytes can also be damaged in transit. */
    public static Optional<String> damage(LiveObject object, Optional<ObjectBytes> stored, boolean readsContents) {
        if (stored.isEmpty()) {
            return Optional.of("it does not exist");
        }
        ObjectBytes bytes = stored.get();
        if (bytes.sizeBytes() != object.sizeBytes()) {
            return Optional.of("it has " + bytes.sizeBytes() + " bytes instead of " + object.sizeBytes());
        }
        return readsContents ? inContents(object, bytes).flatMap(first -> inContents(object, bytes)) : Optional.empty();
    }

    private static Optional<String> inContents(LiveObject object, ObjectBytes bytes) {
        try {
            ObjectInspector inspector = new ObjectInspector(buffered(bytes), new ObjectName.OfData(object.objectId()));
            ObjectLayout layout = inspector.layout();
            List<Damage> found = layout.damages();
            for (int i = 0; i < layout.blocks().size() && found.isEmpty(); i++) {
                found = inspector.checkBlock(
                        object.objectId(), i, layout.blocks().get(i), BatchVisitor.NONE);
            }
            return (found.isEmpty() ? inspector.checkStateBlocks(layout.segments()) : found)
                    .stream()
                            .findFirst()
                            .map(damage -> "it has invalid bytes in the " + damage.part() + " at position "
                                    + damage.position());
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.MISSING) {
                throw e;
            }
            return Optional.of("it does not exist");
        }
    }

    private static ObjectBytes buffered(ObjectBytes source) {
        return new ObjectBytes() {
            private ByteBuffer window = ByteBuffer.allocate(0);
            private long start;

            @Override
            public long sizeBytes() {
                return source.sizeBytes();
            }

            @Override
            public ByteBuffer read(long position, int length) {
                if (position < start || position + length > start + window.limit()) {
                    long from = Math.min(position, Math.max(0, sizeBytes() - WINDOW_BYTES));
                    window = source.read(
                            from, (int) Math.max(position + length - from, Math.min(WINDOW_BYTES, sizeBytes())));
                    start = from;
                }
                return window.slice((int) (position - start), length);
            }
        };
    }
}
