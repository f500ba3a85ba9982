// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import java.util.function.Predicate;

/**
 * One kind of command: its number and version on the wire, and its encodings.
 *
 * @param id never used for another command again
 * @param name the method's name, for messages
 * @param mirrorWait whether it waits for the metadata mirror; it has no default, so that each command must decide
 * @param version the newest that is known here; a new one may be given a different body
 * @param isRepeatable whether it may be sent again after an answer was lost: doing it twice is as doing it once, or wastes
 *     a few ids
 * @param isLogged whether its effect lies in the log, so that the caller's node must have applied it before it completes
 * @param withinMs how long it is retried at most; 0 means as long as the routing's limits say
 * @param isUrgent whether it has its own connections, and other voters are asked for the leader as soon as the one that is known here is late ({@link LeaderScout})
 * @param <Q> what is asked
 * @param <A> what is answered
 */
public record CommandType<Q, A>(
        short id,
        String name,
        MirrorWait mirrorWait,
        short version,
        Codec<Q> question,
        Codec<A> answer,
        Predicate<Q> isRepeatable,
        boolean isLogged,
        long withinMs,
        boolean isUrgent) {

    /** A logged command that is never repeated, at version 0. */
    public static <Q, A> CommandType<Q, A> of(
            int id, String name, MirrorWait mirrorWait, Codec<Q> question, Codec<A> answer) {
        return new CommandType<>(
                (short) id, name, mirrorWait, (short) 0, question, answer, asked -> false, true, 0, false);
    }

    /** The same without an answer but that it is done. */
    public static <Q> CommandType<Q, Done> doing(int id, String name, MirrorWait mirrorWait, Codec<Q> question) {
        return of(id, name, mirrorWait, question, Codec.nothing(Done.DONE));
    }

    public CommandType<Q, A> repeatable() {
        return repeatableIf(asked -> true);
    }

    public CommandType<Q, A> repeatableIf(Predicate<Q> condition) {
        return new CommandType<>(
                id, name, mirrorWait, version, question, answer, condition, isLogged, withinMs, isUrgent);
    }

    /** Its effect is in the active controller's memory only: nothing to wait for. */
    public CommandType<Q, A> notLogged() {
        return new CommandType<>(
                id, name, mirrorWait, version, question, answer, isRepeatable, false, withinMs, isUrgent);
    }

    /** Worth nothing when it is late. */
    public CommandType<Q, A> within(long ms) {
        return new CommandType<>(id, name, mirrorWait, version, question, answer, isRepeatable, isLogged, ms, isUrgent);
    }

    /** Worth little when it is late, and harmless when it is done twice: must be repeatable, and not logged. */
    public CommandType<Q, A> urgent() {
        return new CommandType<>(
                id, name, mirrorWait, version, question, answer, isRepeatable, isLogged, withinMs, true);
    }

    public CommandType<Q, A> atVersion(int newest) {
        return new CommandType<>(
                id, name, mirrorWait, (short) newest, question, answer, isRepeatable, isLogged, withinMs, isUrgent);
    }

    /** The answer of a command that has none. */
    public enum Done {
        DONE
    }
}
