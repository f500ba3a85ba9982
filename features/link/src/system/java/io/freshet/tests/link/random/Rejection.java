// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link.random;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.jspecify.annotations.Nullable;

/** A cluster has rejected a step with a reason, which is a valid outcome. */
final class Rejection extends Exception {
    private static final long serialVersionUID = 1;

    Rejection(@Nullable String reason) {
        super(reason);
        assertThat(reason).as("the reason of a rejection").isNotBlank();
    }

    /** Waits for an administrative request. Timeouts and internal errors are failures, not rejections. */
    static void unlessDone(Future<?> request) throws Exception {
        try {
            request.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ApiException error
                    && !(error instanceof RetriableException || error instanceof UnknownServerException)) {
                throw new Rejection(error.getMessage());
            }
            throw e;
        }
    }
}
