// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.split.WriteTask;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a committer's broker to a writer's broker, as JSON. A ticket is a unique name for one use of one slot. Every request can
 * be retried, and none waits for the writer.
 */
public final class TaskMessages {
    private static final ObjectMapper JSON = new ObjectMapper()
            .configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, false)
            .setDefaultPropertyInclusion(JsonInclude.Include.NON_NULL);

    private TaskMessages() {}

    /** Has one of its fields. */
    public record Request(
            @Nullable Reserve reserve,
            @Nullable Start start,
            @Nullable Poll poll,
            @Nullable String cancel) {
        static Request of(Reserve reserve) {
            return new Request(reserve, null, null, null);
        }

        static Request of(Start start) {
            return new Request(null, start, null, null);
        }

        static Request of(Poll poll) {
            return new Request(null, null, poll, null);
        }

        static Request cancelling(String ticket) {
            return new Request(null, null, null, ticket);
        }
    }

    record Reserve(TopicTable topic, List<String> tickets) {}

    record Start(String ticket, WriteTask task) {}

    /** @param position how many characters of the encoded result the committer has */
    record Poll(String ticket, boolean finish, int position) {}

    /**
     * @param granted the tickets that have a slot
     * @param chunk the next characters of the encoded result; null while there is no result
     * @param length of the whole encoded result
     */
    public record Response(
            List<String> granted,
            @Nullable String chunk,
            int length,
            @Nullable String error) {
        static final Response EMPTY = new Response(List.of(), null, 0, null);

        static Response failure(String error) {
            return new Response(List.of(), null, 0, error);
        }
    }

    public static String encode(Object message) {
        try {
            return JSON.writeValueAsString(message);
        } catch (JsonProcessingException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "Failed to serialize " + message.getClass(), e);
        }
    }

    public static <T> T decode(String json, Class<T> type) {
        try {
            return JSON.readValue(json, type);
        } catch (JsonProcessingException e) { // its message may quote a password
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Failed to parse a table writer's " + type.getSimpleName()
                            + "; make sure that all brokers run the same version");
        }
    }
}
