// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.registry;

import java.util.regex.Pattern;

/** Decides which topic's ACLs apply to a subject, from its name alone: creating or deleting a topic must not change who may use a subject. */
final class SubjectTopics {
    private static final Pattern CONTEXT = Pattern.compile("^:\\.[^:]*(:|\\z)");

    private static final Pattern NAME = Pattern.compile("[A-Za-z_][\\w.]*");

    private SubjectTopics() {}

    /** The topic, which need not exist. Empty for the name of a context. */
    static String topicOf(String qualifiedSubject) {
        String subject = CONTEXT.matcher(qualifiedSubject).replaceFirst("");
        int hyphen = subject.lastIndexOf('-');
        String suffix = subject.substring(hyphen + 1);
        boolean isOfTopic =
                suffix.equals("key") || suffix.equals("value") || (isRecordName(suffix) && !isImport(subject));
        return hyphen > 0 && isOfTopic ? subject.substring(0, hyphen) : subject;
    }

    /** TopicRecordNameStrategy appends such a name. An ordinary word, as in {@code shared-types}, is not one. */
    private static boolean isRecordName(String suffix) {
        return NAME.matcher(suffix).matches() && (suffix.contains(".") || Character.isUpperCase(suffix.charAt(0)));
    }

    /** Protobuf serializers register each imported file under its path, whichever topic they write to. */
    static boolean isImport(String subject) {
        return subject.endsWith(".proto");
    }
}
