// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.source;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * The AES keys that encrypt the settings of links. A generated key is a file whose name, its ID, is a hash of the key. A key that is derived
 * from {@code link.secret} is never stored or shared, and its ID is the salt. Thread-safe; it may block.
 */
public final class LinkKeys {
    private static final String DERIVED = "secret-";
    private static final Pattern GENERATED = Pattern.compile("[0-9a-f]{32}");
    private static final int KEY_BYTES = 32;
    private static final int ITERATIONS = 210_000;

    private final Path directory;
    private final @Nullable String secret;
    private final Map<String, byte[]> known = new ConcurrentHashMap<>();

    public LinkKeys(Path directory, @Nullable String secret) {
        this.directory = directory;
        this.secret = secret == null || secret.isBlank() ? null : secret;
    }

    /** Returns the ID of a new key, which is durable on this broker. */
    String create() {
        if (secret != null) {
            return DERIVED + HexFormat.of().formatHex(randomBytes(16));
        }
        return add(randomBytes(KEY_BYTES));
    }

    /** Stores a generated key and returns its ID. */
    String add(byte[] key) {
        try {
            String id = idOf(key);
            Files.createDirectories(directory);
            Path part = Files.createTempFile(directory, "key", ".part"); // only its owner can read it
            Files.write(part, key);
            Utils.flushFileIfExists(part);
            Utils.atomicMoveWithFallback(part, directory.resolve(id));
            Utils.flushDir(directory.toAbsolutePath().getParent());
            known.put(id, key);
            return id;
        } catch (IOException e) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "Cannot store a key in " + directory + ": " + e, e);
        }
    }

    Optional<byte[]> find(String id) {
        return Optional.ofNullable(known.computeIfAbsent(id, absent -> isDerived(id) ? derive(id) : read(id)));
    }

    static boolean isDerived(String id) {
        return id.startsWith(DERIVED);
    }

    /** Null if the file is missing or damaged. */
    private byte @Nullable [] read(String id) {
        if (!GENERATED.matcher(id).matches()) {
            return null;
        }
        try {
            byte[] key = Files.readAllBytes(directory.resolve(id));
            return idOf(key).equals(id) ? key : null;
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "Cannot read a key in " + directory + ": " + e, e);
        }
    }

    private byte @Nullable [] derive(String id) {
        if (secret == null) {
            return null;
        }
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
                    .generateSecret(new PBEKeySpec(
                            secret.toCharArray(),
                            id.getBytes(StandardCharsets.UTF_8),
                            ITERATIONS,
                            KEY_BYTES * Byte.SIZE))
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "Cannot derive a key from link.secret", e);
        }
    }

    private static String idOf(byte[] key) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(key), 0, 16);
        } catch (GeneralSecurityException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "This JVM does not support SHA-256", e);
        }
    }

    private static byte[] randomBytes(int count) {
        Randomness random = Randomness.secure();
        ByteBuffer bytes = ByteBuffer.allocate(count);
        while (bytes.hasRemaining()) {
            bytes.putLong(random.nextLong());
        }
        return bytes.array();
    }
}
