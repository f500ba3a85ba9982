// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class RewriteCounterTest {
    @Test
    void anAnnouncedRepairCountsOnceAsSoonAsItIsVisible() {
        List<Long> dropped = new ArrayList<>();
        AtomicBoolean isVisible = new AtomicBoolean();
        RewriteCounter counter = new RewriteCounter(dropped::add);
        counter.expect(10, isVisible::get);
        assertThat(counter.get()).isZero();

        isVisible.set(true);

        assertThat(counter.get()).isEqualTo(1);
        assertThat(counter.get()).isEqualTo(1);
        assertThat(dropped).containsExactly(10L);
    }
}
