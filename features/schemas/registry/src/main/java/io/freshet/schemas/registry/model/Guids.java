// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.model;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/** The GUIDs by which record headers identify schemas. */
public final class Guids {
    private static final Pattern GUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private Guids() {}

    /** The MD5 of the text, the references and the contract. Without a contract, Confluent's clients compute the same. */
    public static String of(Definition schema) {
        MessageDigest md5 = Fingerprints.algorithm("MD5");
        md5.update(schema.text().getBytes(StandardCharsets.UTF_8));
        for (SchemaReference reference : schema.references()) {
            md5.update(reference.name().getBytes(StandardCharsets.UTF_8));
            md5.update(reference.subject().getBytes(StandardCharsets.UTF_8));
            md5.update(ByteBuffer.allocate(Integer.BYTES)
                    .putInt(reference.version())
                    .array());
        }
        md5.update(schema.contract().canonical().getBytes(StandardCharsets.UTF_8));
        return format(md5.digest());
    }

    /** For a schema whose usual GUID is taken, for example by the same text with references that resolve differently. */
    public static String alternative(Fingerprints fingerprints) {
        return format(
                HexFormat.of().parseHex(Fingerprints.digest(List.of(fingerprints.text(), fingerprints.contract()))));
    }

    public static Optional<String> parse(String text) {
        return GUID.matcher(text).matches() ? Optional.of(text.toLowerCase(Locale.ROOT)) : Optional.empty();
    }

    private static String format(byte[] digest) {
        ByteBuffer bytes = ByteBuffer.wrap(digest);
        return new UUID(bytes.getLong(), bytes.getLong()).toString();
    }
}
