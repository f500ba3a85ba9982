// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.feature;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LowDisksTest {
    @Test
    void aQuotaCallbackOnlyOnAControllerIsAFault() {
        LowDisks.Report with = new LowDisks.Report(List.of(), List.of(), List.of(), true, "", null);
        LowDisks.Report without = new LowDisks.Report(List.of(), List.of(), List.of(), false, "", null);
        assertThat(with.comparedWith(without).faults())
                .singleElement()
                .asString()
                .contains("Set it on the brokers");
        assertThat(with.comparedWith(with).faults()).isEmpty();
        assertThat(without.comparedWith(with).faults()).isEmpty();
    }
}
