// SPDX-License-Identifier: Apache-2.0
package io.freshet.rpc;

import io.freshet.common.ErrorKind;
import org.jspecify.annotations.Nullable;

/**
 * Why a request has no response.
 *
 * @param wasSent false if the other node definitely did not receive the request
 * @param cause Kafka's exception if authentication failed or the version is unsupported
 */
public record SendFailure(
        Reason reason, boolean wasSent, @Nullable RuntimeException cause) {
    /** What ended the request. */
    public enum Reason {
        NOT_CONNECTED("cannot connect"),
        UNSUPPORTED_VERSION("the node does not support the request"),
        DISCONNECTED("the connection was lost"),
        TIMED_OUT("the request timed out"),
        CLOSED("this node is shutting down");

        private final String text;

        Reason(String text) {
            this.text = text;
        }
    }

    public ErrorKind kind() {
        return wasSent ? ErrorKind.INDETERMINATE : ErrorKind.UNAVAILABLE;
    }

    public String describe() {
        return cause == null ? reason.text : reason.text + ": " + cause.getMessage();
    }
}
