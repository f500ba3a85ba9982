// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.FreshetException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonResponseTest {
    @Test
    void aResponseLargerThanTheHeapIsRejected() {
        List<String> rows = Collections.nCopies(Integer.MAX_VALUE, "x".repeat(1000));

        assertThatThrownBy(() -> HttpRoutes.json(200, Map.of("rows", rows)))
                .isInstanceOf(FreshetException.class)
                .hasMessageContainingAll("exceeds the limit", "increase the broker's heap");
    }
}
