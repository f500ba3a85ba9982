// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.peers;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.BoundedResponse;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * What one broker asks another.
 *
 * @param about what is asked for
 * @param parameters of that
 * @param maxResponseBytes the size of the JSON that the sender can accept; 0 for any
 */
public record PeerRequest(String about, Map<String, String> parameters, int maxResponseBytes) {
    /** Brokers of other versions may send more or fewer fields. */
    private static final ObjectMapper JSON =
            new ObjectMapper().configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, false);

    public PeerRequest(String about, Map<String, String> parameters) {
        this(about, parameters, 0);
    }

    public static PeerRequest about(String what) {
        return new PeerRequest(what, Map.of());
    }

    /** Serializes a request or a response. */
    public static byte[] encode(Object value) {
        try {
            return JSON.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "Failed to serialize " + value.getClass() + " as JSON", e);
        }
    }

    /**
     * Serializes a response that grows with the cluster.
     *
     * @throws FreshetException INVALID if it exceeds {@code maxBytes}
     */
    public static byte[] encode(Object value, int maxBytes) {
        return BoundedResponse.serialize(maxBytes, out -> JSON.writeValue(out, value));
    }

    /**
     * Reads what {@link #encode} wrote.
     *
     * @throws FreshetException INVALID if it is something else
     */
    public static <T> T decode(ByteBuffer bytes, Class<T> type) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.duplicate().get(copy);
        try {
            return JSON.readValue(copy, type);
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Failed to parse a " + type.getSimpleName()
                            + " from JSON. Make sure that all nodes run the same version.",
                    e);
        }
    }
}
