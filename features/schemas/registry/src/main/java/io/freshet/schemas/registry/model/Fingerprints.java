// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/**
 * The digests by which schemas are compared. The first three cover the type and the references, with the same digest of their targets.
 *
 * @param text of the exact text; it does not depend on a parser
 * @param identity of the parsed schema
 * @param normalized of the normalized schema, as lookups compare it
 * @param contract of the metadata and the rule set
 */
public record Fingerprints(String text, String identity, String normalized, String contract) {
    public static Fingerprints of(JsonNode json) {
        return new Fingerprints(
                json.path("text").asText(),
                json.path("identity").asText(),
                json.path("normalized").asText(),
                json.path("contract").asText());
    }

    public ObjectNode toJson() {
        return Json.object()
                .put("text", text)
                .put("identity", identity)
                .put("normalized", normalized)
                .put("contract", contract);
    }

    /** Whether one ID or GUID may stand for both. */
    public boolean meansTheSameAs(Fingerprints other) {
        return contract.equals(other.contract) && (text.equals(other.text) || identity.equals(other.identity));
    }

    public Fingerprints withContract(Contract other) {
        return new Fingerprints(text, identity, normalized, digest(other));
    }

    public static String digest(Contract contract) {
        String canonical = contract.canonical();
        return canonical.isEmpty() ? "" : digest(List.of(canonical));
    }

    /** SHA-256, in hexadecimal, of each part's length and UTF-16 code units. */
    public static String digest(List<String> parts) {
        MessageDigest digest = algorithm("SHA-256");
        for (String part : parts) {
            ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + 2 * part.length());
            bytes.putInt(part.length()).asCharBuffer().put(part);
            digest.update(bytes.array());
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    static MessageDigest algorithm(String name) {
        try {
            return MessageDigest.getInstance(name);
        } catch (NoSuchAlgorithmException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "This Java runtime lacks the digest " + name, e);
        }
    }
}
