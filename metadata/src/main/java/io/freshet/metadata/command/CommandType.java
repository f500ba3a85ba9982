// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import java.util.function.Predicate;

/**
 * One kind of command: its number and version on the wire, and its encodings.
 *
 * @param id never used for another command again
 * @param name the method's name, for messages
 * @param mirrorWait whether it waits for the metadata mirror; it has no default, so that each command must decide
 * @param version the latest version that this node supports; a new version may have a different body
 * @param isRepeatable whether it may be retried after a lost response, because it is idempotent or only wastes a few ids
 * @param isLogged whether its effect is recorded in the log, so that the caller's node must apply it before the command completes
 * @param withinMs the maximum time for retries; 0 to use the routing's limit
 * @param isUrgent whether it has its own connections, and other voters are asked for the leader as soon as the one that is known here is
 *     late ({@link LeaderProbe})
 * @param <Q> the request type
 * @param <A> the response type
 */
public record CommandType<Q, A>(
        short id,
        String name,
        MirrorWait mirrorWait,
        short version,
        Codec<Q> request,
        Codec<A> response,
        Predicate<Q> isRepeatable,
        boolean isLogged,
        long withinMs,
        boolean isUrgent) {

    /** A logged command that is never repeated, at version 0. */
    public static <Q, A> CommandType<Q, A> of(
            int id, String name, MirrorWait mirrorWait, Codec<Q> request, Codec<A> response) {
        return new CommandType<>(
                (short) id, name, mirrorWait, (short) 0, request, response, requested -> false, true, 0, false);
    }

    /** Creates a type whose response only indicates completion. */
    public static <Q> CommandType<Q, Done> doing(int id, String name, MirrorWait mirrorWait, Codec<Q> request) {
        return of(id, name, mirrorWait, request, Codec.nothing(Done.DONE));
    }

    public CommandType<Q, A> repeatable() {
        return repeatableIf(requested -> true);
    }

    public CommandType<Q, A> repeatableIf(Predicate<Q> condition) {
        return new CommandType<>(
                id, name, mirrorWait, version, request, response, condition, isLogged, withinMs, isUrgent);
    }

    /** Its effect is in the active controller's memory only: nothing to wait for. */
    public CommandType<Q, A> notLogged() {
        return new CommandType<>(
                id, name, mirrorWait, version, request, response, isRepeatable, false, withinMs, isUrgent);
    }

    /** Worth nothing when it is late. */
    public CommandType<Q, A> within(long ms) {
        return new CommandType<>(
                id, name, mirrorWait, version, request, response, isRepeatable, isLogged, ms, isUrgent);
    }

    /** Worth little when it is late, and harmless when it is done twice: must be repeatable, and not logged. */
    public CommandType<Q, A> urgent() {
        return new CommandType<>(
                id, name, mirrorWait, version, request, response, isRepeatable, isLogged, withinMs, true);
    }

    public CommandType<Q, A> atVersion(int newest) {
        return new CommandType<>(
                id, name, mirrorWait, (short) newest, request, response, isRepeatable, isLogged, withinMs, isUrgent);
    }

    /** The response to a command that has no result. */
    public enum Done {
        DONE
    }
}
