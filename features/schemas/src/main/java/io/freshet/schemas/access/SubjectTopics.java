// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.access;

import java.util.Optional;
import java.util.regex.Pattern;

/** Decides which topic's ACLs apply to a subject, from its name alone: creating or deleting a topic must not change who may use a subject. */
public final class SubjectTopics {
    private static final Pattern CONTEXT = Pattern.compile("^:\\.[^:]*(:|\\z)");

    private static final Pattern NAME = Pattern.compile("[A-Za-z_][\\w.]*");

    private SubjectTopics() {}

    /** The topic, which need not exist. Empty for the name of a context. */
    public static String topicOf(String qualifiedSubject) {
        return namedTopic(qualifiedSubject).orElseGet(() -> unqualified(qualifiedSubject));
    }

    /** The topic from which a naming strategy has derived the subject. Empty for a subject that topics can share. */
    static Optional<String> namedTopic(String qualifiedSubject) {
        String subject = unqualified(qualifiedSubject);
        int hyphen = subject.lastIndexOf('-');
        String suffix = subject.substring(hyphen + 1);
        boolean isOfTopic =
                suffix.equals("key") || suffix.equals("value") || (isRecordName(suffix) && !isImport(subject));
        return hyphen > 0 && isOfTopic ? Optional.of(subject.substring(0, hyphen)) : Optional.empty();
    }

    private static String unqualified(String subject) {
        return CONTEXT.matcher(subject).replaceFirst("");
    }

    /** TopicRecordNameStrategy appends such a name. An ordinary word, as in {@code shared-types}, is not one. */
    private static boolean isRecordName(String suffix) {
        return NAME.matcher(suffix).matches() && (suffix.contains(".") || Character.isUpperCase(suffix.charAt(0)));
    }

    /** Protobuf serializers register each imported file under its path, whichever topic they write to. */
    public static boolean isImport(String subject) {
        return subject.endsWith(".proto");
    }
}
