// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.health;

import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What is wrong, and what to do. Both texts lack their final period.
 *
 * @param level {@code bad} if clients or data are affected, and otherwise {@code note}
 * @param check the label by which alerts select it
 * @param subject the broker, topic or link; empty for the cluster
 * @param topic the topic that the texts reveal
 * @param cause distinguishes the problems of one check and subject; may be empty
 * @param blocksReadiness whether the node that reports it should get no traffic
 */
public record Problem(
        String level,
        String what,
        String advice,
        String check,
        String subject,
        @Nullable String topic,
        String cause,
        boolean blocksReadiness) {
    public static final String BAD = "bad";
    public static final String NOTE = "note";

    /** The check of the problems that have no label of their own, also on a dedicated controller. */
    public static final String NODE = "broker";

    public Problem {
        cause = Objects.requireNonNullElse(cause, ""); // release 0.5.0 sends none
    }

    public static Problem bad(String check, Object subject, String what, String advice) {
        return new Problem(BAD, what, advice, check, subject.toString(), null, "", false);
    }

    public static Problem note(String check, Object subject, String what, String advice) {
        return new Problem(NOTE, what, advice, check, subject.toString(), null, "", false);
    }

    /** This node is not ready. {@code what} begins in lowercase: {@link HealthChecks} puts the node's name before it. */
    public static Problem unready(String cause, String what, String advice) {
        return new Problem(BAD, what, advice, NODE, "", null, cause, true);
    }

    /** Like {@link #unready}, if taking this node out of service would not help the affected clients. */
    public static Problem error(String cause, String what, String advice) {
        return bad(NODE, "", what, advice).withCause(cause);
    }

    /** Like {@link #error}, if no client is affected yet. */
    public static Problem warning(String cause, String what, String advice) {
        return note(NODE, "", what, advice).withCause(cause);
    }

    public Problem withCause(String newCause) {
        return new Problem(level, what, advice, check, subject, topic, newCause, blocksReadiness);
    }

    public Problem withAdvice(String newAdvice) {
        return new Problem(level, what, newAdvice, check, subject, topic, cause, blocksReadiness);
    }

    /** The subject is a topic. */
    public Problem ofTopic() {
        return new Problem(level, what, advice, check, subject, subject, cause, blocksReadiness);
    }

    Problem onNode(int nodeId, String nodeName) {
        return check.equals(NODE)
                ? new Problem(
                        level,
                        nodeName + ": " + what,
                        advice,
                        check,
                        Integer.toString(nodeId),
                        topic,
                        cause,
                        blocksReadiness)
                : this;
    }

    /** A user who may not describe the topic still learns that there is a problem. */
    public Problem shownTo(Predicate<String> seesTopic) {
        return topic == null || seesTopic.test(topic)
                ? this
                : new Problem(
                        level,
                        "A topic that you may not describe has the problem " + check,
                        "Ask an operator",
                        check,
                        "",
                        null,
                        "",
                        false);
    }

    /** The broker that the problem is about; −1 if none. */
    public int brokerId() {
        return topic == null && !check.startsWith("link") && subject.matches("\\d{1,9}")
                ? Integer.parseInt(subject)
                : -1;
    }

    /** Identifies the problem while its numbers change. */
    public String key() {
        return check + "/" + subject + (cause.isEmpty() ? "" : "/" + cause);
    }
}
