// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.checker;

import java.util.List;
import java.util.Locale;

/**
 * One line of a history: the start or end of a client operation. The operations of a process are sequential.
 *
 * @param index the position in the history, starting at 0
 * @param timeNanos the time since the start of the history
 * @param process the client's number, which is not reused after a crash
 * @param steps records in the client's order; for an invocation, those that it is about to send
 * @param keys for an assignment or subscription, the requested keys; for a poll, the keys whose positions were reset before it
 * @param error the cause of the failure; empty on success
 */
public record Operation(
        long index,
        long timeNanos,
        int process,
        Type type,
        Function function,
        List<Step> steps,
        List<String> keys,
        String error) {

    /** How far an operation is. */
    public enum Type {
        /** It begins. */
        INVOKE,
        /** It was done. */
        OK,
        /** It was certainly not done; a step with an offset was. */
        FAIL,
        /** The outcome is unknown, except that steps with an offset succeeded. */
        INFO
    }

    /** What a client does. */
    public enum Function {
        SEND,
        POLL,
        /**
         * Sends and polls in one transaction: all of its sends are done, or none. It has a send at least. What transactions
         * poll they consume, all for one group.
         */
        TXN,
        /** A process is about to ask for the commit of its transaction, whose sends these are. */
        COMMIT,
        /** When all is well again: of each key the last stable offset and, as the step's value, the end. */
        ENDS,
        /** Chooses keys; positions of those that it had before stay. */
        ASSIGN,
        SUBSCRIBE,
        /** The client ends without a word. */
        CRASH
    }

    public Operation {
        steps = List.copyOf(steps);
        keys = List.copyOf(keys);
    }

    /** The words of the JSON form. */
    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
