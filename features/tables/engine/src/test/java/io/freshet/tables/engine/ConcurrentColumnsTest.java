// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.repair.LogPoint;
import io.freshet.tables.engine.repair.Rewrite;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ConcurrentColumnsTest extends RemovalFixture {
    @Test
    void aRewriteStartsAgainIfThePublisherAddsAColumn() {
        add(1, "a", 0);
        publish();
        Map<String, String> settings = new HashMap<>(orders.settings);
        settings.put("table.column.types", "tags:json");
        AtomicBoolean isFirst = new AtomicBoolean(true);

        var done = new Rewrite(warehouse, "orders", NAME, settings, Randomness.secure())
                .run(orders.topic.open(), RewriteFixture.NOTHING, () -> false, _ -> {
                    if (isFirst.getAndSet(false)) {
                        orders.topic.add(0, "b", "{\"n\":1,\"coupon\":\"x\"}");
                        publish();
                    }
                });

        assertThat(done.orElseThrow().rows()).isEqualTo(2);
        assertThat(findings()).isEmpty();
    }

    @Test
    void aBackfillStartsAgainIfThePublisherAddsAColumn() {
        add(1, "a", 0);
        publish();
        orders.settings.put("table.exclude.fields", "email");
        AtomicBoolean isFirst = new AtomicBoolean(true);

        var done = repair().backfill()
                .run(orders.topic.open(), LogPoint.parse("earliest"), LogPoint.parse("latest"), () -> false, _ -> {
                    if (isFirst.getAndSet(false)) {
                        orders.topic.add(0, "b", "{\"n\":1,\"coupon\":\"x\"}");
                        publish();
                    }
                });

        assertThat(done.orElseThrow().rows())
                .as("the rows of the second attempt")
                .isEqualTo(2);
        assertThat(rows()).containsExactly("a0", "b1");
        assertThat(findings()).isEmpty();
    }
}
