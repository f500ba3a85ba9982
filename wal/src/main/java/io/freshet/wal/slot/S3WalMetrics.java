// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/** The {@code freshet.wal.s3.*} or {@code freshet.wal.express.*} meters of one lane; taken out of the registry on close. */
public final class S3WalMetrics implements AutoCloseable {
    private final MeterRegistry meters;
    private final String prefix;
    private final List<Meter> registered = new ArrayList<>();
    private final Counter puts;
    private final Counter bytes;
    private final Counter hedges;
    private final Counter expedited;
    private final Counter retries;
    private final Counter readBacks;
    private final Counter records;
    private final DistributionSummary slotBytes;
    private final Timer putTime;
    private final Timer age;
    private final Timer latency;

    public S3WalMetrics(MeterRegistry meters, String lane) {
        this.prefix = "freshet.wal." + lane + ".";
        this.meters = meters;
        puts = counter(prefix + "puts", "PUT requests for slots, including hedged requests and retries");
        bytes = counter(prefix + "bytes", "Bytes of slots made durable");
        hedges = counter(prefix + "hedges", "Hedged PUT requests, sent because the first request was slow");
        expedited = counter(
                prefix + "expedited", "Slots written ahead of the request budget because a client waited for them");
        retries = counter(prefix + "retries", "PUT requests retried after a failure");
        readBacks = counter(prefix + "readbacks", "Slots read back to determine their writer");
        records = counter(prefix + "records", "Entries made durable");
        slotBytes = DistributionSummary.builder(prefix + "slot")
                .description("Bytes of one slot")
                .baseUnit("bytes")
                .register(meters);
        putTime = timer(prefix + "put", "Latency of a successful PUT request");
        age = timer(prefix + "age", "Age of a batch when it was closed");
        latency = timer(prefix + "latency", "Time from a batch's first entry to its acknowledgment");
        registered.addAll(
                List.of(puts, bytes, hedges, expedited, retries, readBacks, records, slotBytes, putTime, age, latency));
    }

    private Counter counter(String name, String description) {
        return Counter.builder(name).description(description).register(meters);
    }

    private Timer timer(String name, String description) {
        return Timer.builder(name)
                .description(description)
                .publishPercentileHistogram()
                .register(meters);
    }

    public <T> void gauge(String name, String description, T source, ToDoubleFunction<T> value) {
        registered.add(Gauge.builder(prefix + name, source, value)
                .description(description)
                .register(meters));
    }

    void put() {
        puts.increment();
    }

    void expedited() {
        expedited.increment();
    }

    void hedged() {
        hedges.increment();
    }

    void retried() {
        retries.increment();
    }

    void readBack() {
        readBacks.increment();
    }

    void putTook(long nanos) {
        putTime.record(nanos, TimeUnit.NANOSECONDS);
    }

    void closed(long ageNs) {
        age.record(ageNs, TimeUnit.NANOSECONDS);
    }

    void durable(long latencyNs, long sizeBytes, int recordCount) {
        latency.record(latencyNs, TimeUnit.NANOSECONDS);
        bytes.increment(sizeBytes);
        slotBytes.record(sizeBytes);
        records.increment(recordCount);
    }

    @Override
    public void close() {
        registered.forEach(meters::remove);
    }
}
