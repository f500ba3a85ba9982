// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.process;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.search.Search;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reports the counter increments of a child process, which the server adds to its own counters. Thread-safe. */
public final class CounterRelay {
    private final MeterRegistry meters;
    private final Map<Meter.Id, Double> reported = new HashMap<>();

    /** Of one counter. */
    public record Increase(
            String name,
            Map<String, String> tags,
            @Nullable String unit,
            @Nullable String description,
            double amount) {
        public void addTo(MeterRegistry registry) {
            Counter.Builder counter = Counter.builder(name).baseUnit(unit).description(description);
            tags.forEach(counter::tag);
            counter.register(registry).increment(amount);
        }
    }

    public CounterRelay(MeterRegistry meters) {
        this.meters = meters;
    }

    /** Since the last call. */
    public synchronized List<Increase> increases() {
        List<Increase> increases = new ArrayList<>();
        for (Counter counter : Search.in(meters).counters()) {
            Meter.Id id = counter.getId();
            double amount = counter.count() - reported.getOrDefault(id, 0.0);
            if (amount > 0) {
                reported.merge(id, amount, Double::sum);
                Map<String, String> tags = id.getTags().stream().collect(Collectors.toMap(Tag::getKey, Tag::getValue));
                increases.add(new Increase(id.getName(), tags, id.getBaseUnit(), id.getDescription(), amount));
            }
        }
        return increases;
    }
}
