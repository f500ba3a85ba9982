// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreRequestsTest {
    @ParameterizedTest
    @CsvSource({
        "put, 1, 0, 0",
        "create, 1, 0, 0",
        "list, 1, 0, 0",
        "read, 0, 1, 0",
        "stat, 0, 1, 0",
        "settle, 0, 1, 0",
        "delete, 0, 0, 1",
        "abort, 0, 0, 1"
    })
    void classifiesOperationsAsS3BillsThem(String operation, long writes, long reads, long free) {
        MeterRegistry meters = new SimpleMeterRegistry();
        meters.counter("freshet.objectstore.requests", "op", operation).increment();

        assertThat(StoreRequests.ofObjectStore(meters)).isEqualTo(new StoreRequests(writes, reads, free, 0, 0));
    }
}
