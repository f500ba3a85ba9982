// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.common.runtime.CoordinatorOperationExceptionHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The errors returned to clients when a transaction coordinator operation fails. */
final class TransactionErrors {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionErrors.class);

    private TransactionErrors() {}

    /** @param subject the transactional id, for the log */
    static Errors of(String operation, String subject, Throwable failure) {
        return CoordinatorOperationExceptionHelper.handleOperationException(
                operation, subject, failure, (error, message) -> error, LOG);
    }

    /** Clients of versions before {@code firstKnowing} know a fenced producer by the name of its epoch. */
    static Errors fencedBefore(int firstKnowing, short version, Errors error) {
        return error == Errors.PRODUCER_FENCED && version < firstKnowing ? Errors.INVALID_PRODUCER_EPOCH : error;
    }
}
