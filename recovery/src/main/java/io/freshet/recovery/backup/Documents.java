// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.recovery.OpenStore;
import io.freshet.server.quorum.ObjectMirrorStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** The small objects that describe a backup and a restore: JSON, compressed with gzip, whose checksum protects them. Any thread. */
final class Documents {
    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private Documents() {}

    static byte[] encode(Object document) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            JSON.writeValue(out, document);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Returns false if the key exists. */
    static boolean create(OpenStore store, String key, byte[] encoded) {
        return store.await(store.writable().putIfAbsent(key, List.of(ByteBuffer.wrap(encoded)))) == PutOutcome.CREATED;
    }

    /** Empty if there is no such object. */
    static <T> Optional<T> read(OpenStore store, String key, Class<T> type) {
        byte[] bytes;
        try {
            bytes = store.await(new ObjectMirrorStore(store.writable()).read(key));
        } catch (FreshetException e) {
            if (e.kind() == ErrorKind.MISSING) {
                return Optional.empty();
            }
            throw e;
        }
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
            return Optional.of(JSON.readValue(in.readAllBytes(), type));
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    "Object " + key + " in " + store.describe() + " is damaged; restore it from an earlier version",
                    e);
        }
    }

    /** Empty if the object is missing, or damaged in two reads. */
    static <T> Optional<T> readIntact(OpenStore store, String key, Class<T> type) {
        for (int attempt = 0; attempt < 2; attempt++) {
            try {
                return read(store, key, type);
            } catch (FreshetException e) {
                if (e.kind() != ErrorKind.CORRUPT) {
                    throw e;
                }
            }
        }
        return Optional.empty();
    }

    /** Creates the object unless it exists, and returns what it then holds. */
    static <T> T agree(OpenStore store, String key, T proposed, Class<T> type) {
        return create(store, key, encode(proposed))
                ? proposed
                : read(store, key, type).orElseThrow();
    }
}
