// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.group;

import io.freshet.broker.api.AuditLog;
import io.freshet.broker.api.KafkaErrors;
import io.freshet.broker.api.TopicControllers;
import io.freshet.protocol.KafkaRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.utils.Time;
import org.jspecify.annotations.Nullable;

/**
 * Creates the state and repartition topics of Kafka Streams. Members do not wait; they request the topics with each heartbeat until they
 * exist. A failure is cached for a while, during which it is reported to members and not retried. Thread-safe.
 */
final class StreamsTopics {
    private static final int TIMEOUT_MS = 30_000;

    /** Failures that are remembered; the one that ends first makes room. */
    private static final int MAX_FAILURES = 1_000;

    private final TopicControllers controllers;
    private final Time time;
    private final Set<String> inFlight = new HashSet<>();
    private final Map<String, Failure> failures = new HashMap<>();

    private record Failure(String reason, long endMs) {}

    StreamsTopics(TopicControllers controllers, Time time) {
        this.controllers = controllers;
        this.time = time;
    }

    /**
     * Starts creating those of {@code topics} whose creation is not already in progress.
     *
     * @param caller a member with permission to create them
     * @param rememberMs how long a failure is reported and not retried
     */
    void create(KafkaRequest caller, Collection<CreatableTopic> topics, long rememberMs) {
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
        List<String> names = new ArrayList<>();
        synchronized (this) {
            dropEnded();
            for (CreatableTopic topic : topics) {
                if (!failures.containsKey(topic.name()) && inFlight.add(topic.name())) {
                    request.topics().add(topic.duplicate());
                    names.add(topic.name());
                }
            }
        }
        if (!names.isEmpty()) {
            controllers.of(caller).createTopics(request, Set.of()).whenComplete((response, error) -> {
                if (response != null) {
                    audit(caller, response);
                }
                finish(names, response, error, rememberMs);
            });
        }
    }

    private static void audit(KafkaRequest caller, CreateTopicsResponseData response) {
        for (CreatableTopicResult topic : response.topics()) {
            if (topic.errorCode() == Errors.NONE.code()) {
                AuditLog.changed(caller, "created topic " + topic.name() + " for its streams group");
            }
        }
    }

    private synchronized void finish(
            List<String> names,
            @Nullable CreateTopicsResponseData response,
            @Nullable Throwable error,
            long rememberMs) {
        names.forEach(inFlight::remove);
        long endMs = time.milliseconds() + rememberMs;
        if (response != null) {
            for (CreatableTopicResult topic : response.topics()) {
                Errors code = Errors.forCode(topic.errorCode());
                if (code != Errors.NONE && code != Errors.TOPIC_ALREADY_EXISTS) {
                    String message = topic.errorMessage();
                    remember(topic.name(), new Failure(message == null ? code.message() : message, endMs));
                }
            }
        } else if (error != null) {
            ApiError known = KafkaErrors.apiErrorOf(error);
            names.forEach(name -> remember(name, new Failure(known.messageWithFallback(), endMs)));
        }
    }

    private void remember(String topic, Failure failure) {
        if (failures.size() >= MAX_FAILURES) {
            failures.entrySet().stream()
                    .min(Map.Entry.comparingByValue(java.util.Comparator.comparingLong(Failure::endMs)))
                    .map(Map.Entry::getKey)
                    .ifPresent(failures::remove);
        }
        failures.put(topic, failure);
    }

    private void dropEnded() {
        long nowMs = time.milliseconds();
        failures.values().removeIf(failure -> failure.endMs <= nowMs);
    }

    /** Why those of {@code topics} that could not be created lately were not, by name. */
    synchronized Map<String, String> failures(Set<String> topics) {
        dropEnded();
        Map<String, String> found = new TreeMap<>();
        for (String topic : topics) {
            Failure failure = failures.get(topic);
            if (failure != null) {
                found.put(topic, failure.reason);
            }
        }
        return found;
    }
}
