// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.metadata.state.ClusterState.Speculation;
import java.util.List;
import java.util.function.LongFunction;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** Determines the records to append, if any, and the response, based on the state after all earlier commands. */
@FunctionalInterface
interface Command<T> {
    Decision<T> decide(Speculation state);

    /**
     * @param records appended as one batch; may be empty
     * @param response given the log offset of the last record once it is applied (−1 without records)
     */
    record Decision<T>(List<ApiMessageAndVersion> records, LongFunction<T> response) {
        static <T> Decision<T> of(List<ApiMessageAndVersion> records, T response) {
            return new Decision<>(records, offset -> response);
        }
    }
}
