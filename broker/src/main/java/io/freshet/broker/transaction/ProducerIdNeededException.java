// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import org.apache.kafka.common.errors.ApiException;

/** The operation needs a new producer id, which comes from the quorum: it is to be repeated with one. */
final class ProducerIdNeededException extends ApiException {
    private static final long serialVersionUID = 1;

    ProducerIdNeededException() {
        super("A new producer id is required");
    }

    @Override
    public Throwable fillInStackTrace() {
        return this;
    }
}
