// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the contexts of a topic's subject, each as its {@linkplain Subjects#prefix prefix}. A registry that is asked for an ID picks one
 * context, and does not report that another has the ID too.
 *
 * @param selected the context of the registry's URL
 * @param get returns a missing node for a path that does not exist, is not supported or is not readable
 */
record SubjectContexts(String subject, Optional<String> selected, Function<String, JsonNode> get) {
    static final int MAX_SEARCHED = 100;

    private static final String RECORD_NAME = "(?!key$|value$|.*\\.proto$)[^-:]+";

    /** Those that the topic's records may come from; empty if the registry has only the default context. */
    List<String> candidates() {
        List<String> all = selectable();
        if (all.size() < 2) {
            return all;
        }
        List<String> listed = texts("/subjects?deleted=true&subjectPrefix=" + escaped(":*:")).stream()
                .filter(name -> Subjects.withoutContext(name).equals(subject))
                .map(Subjects::context)
                .distinct()
                .toList();
        // The registry may lack the wildcard, or a link may copy the subject only when its ID is requested.
        return listed.isEmpty() ? all : listed;
    }

    /** Those in which the ID has a subject {@code TOPIC-RECORD}. */
    List<String> withTopicRecordName(int id) {
        return withRecordName(id, subject.substring(0, subject.lastIndexOf('-') + 1));
    }

    /** Those in which the ID has a subject that consists of the prefix and the name of a record. */
    List<String> withRecordName(int id, String prefix) {
        return selectable().stream()
                .filter(context -> subjects(context, id, true)
                        .anyMatch(Pattern.compile(Pattern.quote(context + prefix) + RECORD_NAME)
                                .asMatchPredicate()))
                .toList();
    }

    /** The one that the URL or an alias selects, or else all; empty if the registry has only the default context. */
    private List<String> selectable() {
        if (selected.isPresent()) {
            return List.of(selected.get());
        }
        List<String> all = texts("/contexts").stream()
                .filter(name -> name.startsWith("."))
                .map(Subjects::prefix)
                .toList();
        if (all.stream().allMatch(String::isEmpty)) {
            return List.of();
        }
        String alias = get.apply("/config/" + escaped("")).path("alias").asText("");
        if (!alias.isEmpty()) {
            return List.of(alias.startsWith(":.:") ? "" : Subjects.context(alias));
        }
        return Stream.concat(Stream.of(""), all.stream())
                .distinct()
                .limit(MAX_SEARCHED)
                .toList();
    }

    /** Whether the subject has a version with this ID in the context. */
    boolean has(String context, int id, boolean includesDeleted) {
        return subjects(context, id, includesDeleted).anyMatch((context + subject)::equals);
    }

    private Stream<String> subjects(String context, int id, boolean includesDeleted) {
        return get.apply("/schemas/ids/" + id + "/versions?" + (includesDeleted ? "deleted=true&" : "") + "subject="
                        + escaped(context))
                .valueStream()
                .map(version -> version.path("subject").asText());
    }

    /**
     * A read-only subject excludes the writable ones, because any producer of the topic can create those. The mode of a whole named
     * context does not count: it may be an archive or a copy.
     */
    List<String> permitted(List<String> candidates) {
        return prefer(
                candidates,
                context -> get.apply("/mode/" + escaped(context) + "?defaultToGlobal=" + context.isEmpty())
                                .path("mode")
                                .asText()
                                .startsWith("READONLY")
                        && !texts("/subjects/" + escaped(context) + "/versions").isEmpty());
    }

    /** Those that match, or all if none does. */
    static <T> List<T> prefer(List<T> all, Predicate<T> condition) {
        List<T> preferred =
                all.size() < 2 ? all : all.stream().filter(condition).toList();
        return preferred.isEmpty() ? all : preferred;
    }

    private List<String> texts(String path) {
        return get.apply(path).valueStream().map(JsonNode::asText).toList();
    }

    private String escaped(String context) {
        return Subjects.escape(context + subject);
    }
}
