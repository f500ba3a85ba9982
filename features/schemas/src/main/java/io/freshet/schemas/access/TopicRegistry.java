// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.access;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Waiting;
import io.freshet.schemas.api.RegistryCaller;
import io.freshet.schemas.api.RegistryService;
import io.freshet.schemas.api.RegistryTransport;
import java.net.HttpURLConnection;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reads the built-in registry for the table, the schema policy and the console of one topic. A record can carry any schema ID, and every
 * reader of the topic sees the result, so with ACLs the subjects of other topics are not readable. Thread-safe.
 */
public record TopicRegistry(BuiltInRegistry registry, String topic, boolean hasAcls) implements RegistryTransport {
    /** Of {@code /subjects/NAME/versions}. */
    private static final int VERSIONS_SEGMENTS = 3;

    public static TopicRegistry of(FeatureContext context, String topic) {
        return new TopicRegistry(
                BuiltInRegistry.of(context),
                topic,
                context.config().authorizer().isPresent());
    }

    @Override
    public RegistryService.Response get(String target, long timeoutMs) {
        String[] parts = target.split("\\?", 2);
        List<String> path = Stream.of(parts[0].substring(1).split("/", -1))
                .map(TopicRegistry::decode)
                .toList();
        Map<String, String> parameters = new HashMap<>();
        for (String parameter : parts.length == 1 ? new String[0] : parts[1].split("&", -1)) {
            int equals = parameter.indexOf('=');
            parameters.put(parameter.substring(0, equals), decode(parameter.substring(equals + 1)));
        }
        boolean isOfSubject = path.get(0).equals("subjects");
        // The references of a readable schema are part of it. So are the versions of a subject that can be listed.
        boolean isReference = isOfSubject && path.size() > VERSIONS_SEGMENTS && parameters.containsKey("deleted");
        RegistryCaller caller = hasAcls && !isReference ? new Caller() : RegistryCaller.BROKER;
        RegistryService.Response response =
                send(new RegistryService.Request("GET", path, parameters, "", caller), timeoutMs);
        if (response.status() != HttpURLConnection.HTTP_FORBIDDEN) {
            return response;
        }
        throw isOfSubject
                ? new FreshetException(
                        ErrorKind.DENIED,
                        "The subject " + path.get(1) + " belongs to another topic; register the schema under " + topic
                                + "-value, and set table.schema.subject to that subject")
                : new FreshetException(
                        ErrorKind.INVALID,
                        "The schema belongs to another topic; also register it under " + topic + "-key or " + topic
                                + "-value, which keeps its ID");
    }

    /** No failure of the registry may look like a fault of a record. */
    private RegistryService.Response send(RegistryService.Request request, long timeoutMs) {
        try {
            return Waiting.on("The request", Duration.ofMillis(timeoutMs), registry.handle(request));
        } catch (RuntimeException e) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, String.valueOf(e.getMessage()), e);
        }
    }

    private static String decode(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }

    private final class Caller implements RegistryCaller {
        @Override
        public boolean allows(Action action, String subject) {
            return action == Action.READ
                    && SubjectTopics.namedTopic(subject).orElse(topic).equals(topic);
        }

        @Override
        public void require(Action action, String subject) {
            if (!allows(action, subject)) {
                throw denied();
            }
        }

        @Override
        public void requireOperator() {
            throw denied();
        }

        @Override
        public void audit(String change) {}

        private FreshetException denied() {
            return new FreshetException(ErrorKind.DENIED, "The request is not allowed for topic " + topic);
        }
    }
}
