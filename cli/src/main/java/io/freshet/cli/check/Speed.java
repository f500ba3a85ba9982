// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.check;

import io.freshet.broker.config.WalKeys;
import io.freshet.cli.check.CheckReport.Estimate;
import io.freshet.cli.check.CheckReport.Latency;
import io.freshet.objectstore.ListPrices;
import io.freshet.wal.slot.S3WalConfig.Batching;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Measures the latency of one request at a time through the first endpoint, and derives what to expect of the S3 WAL. */
final class Speed {
    private static final int LOAD_BYTES_PER_SECOND = 1 << 20;
    private static final int MIN_SAMPLES = 5;
    private static final int MAX_SAMPLES = 200;
    private static final String CREATE = "create";

    private final CheckRun run;
    private final Map<Request, List<Double>> samplesMs = new LinkedHashMap<>();
    private boolean isMeasured;

    private record Request(String operation, int sizeBytes) {}

    Speed(CheckRun run) {
        this.run = run;
    }

    String measure(Duration duration) {
        Endpoint endpoint = run.endpoint(0);
        BooleanSupplier isOver = CheckRun.timer(run.clock(), duration);
        int samples = 0;
        for (; samples < MIN_SAMPLES || (samples < MAX_SAMPLES && !isOver.getAsBoolean()); samples++) {
            String prefix = run.key("timed/" + samples + "-");
            for (int sizeBytes : List.of(slotBytes(Batching.FAST), slotBytes(Batching.DEFAULT))) {
                List<ByteBuffer> body = List.of(run.randomBytes(sizeBytes));
                time(CREATE, sizeBytes, () -> endpoint.putIfAbsent(prefix + sizeBytes, body));
                time("read", sizeBytes, () -> endpoint.read(prefix + sizeBytes, 0, ByteBuffer.allocate(sizeBytes)));
            }
            time("list", 0, () -> endpoint.list(prefix, "", 10));
        }
        isMeasured = true;
        return samples + " samples of each request";
    }

    private void time(String operation, int sizeBytes, Supplier<CompletableFuture<?>> request) {
        long startNanos = run.clock().nanoTime();
        run.await(request.get());
        samplesMs
                .computeIfAbsent(new Request(operation, sizeBytes), key -> new ArrayList<>())
                .add((run.clock().nanoTime() - startNanos) / 1e6);
    }

    List<Latency> latencies() {
        return isMeasured ? samplesMs.keySet().stream().map(this::latency).toList() : List.of();
    }

    private Latency latency(Request request) {
        List<Double> sorted =
                samplesMs.getOrDefault(request, List.of()).stream().sorted().toList();
        return new Latency(
                request.operation,
                request.sizeBytes,
                sorted.size(),
                sorted.stream().mapToDouble(Double::doubleValue).sum() / sorted.size(),
                percentile(sorted, 50),
                percentile(sorted, 90),
                percentile(sorted, 99));
    }

    private static double percentile(List<Double> sorted, int percent) {
        return sorted.get((sorted.size() * percent + 99) / 100 - 1);
    }

    List<Estimate> estimates(@Nullable ListPrices prices) {
        return isMeasured
                ? List.of(estimate("standard", Batching.DEFAULT, prices), estimate("fast", Batching.FAST, prices))
                : List.of();
    }

    /** A record waits for its slot to close, on average for half of the maximum age, and then for the slot's create request. */
    private Estimate estimate(String pacing, Batching batching, @Nullable ListPrices prices) {
        Latency create = latency(new Request(CREATE, slotBytes(batching)));
        double putsPerMonth = batching.putsPerSecond() * 3600 * ListPrices.HOURS_PER_MONTH;
        return new Estimate(
                WalKeys.WAL_S3_PACING + "=" + pacing,
                batching.maxAgeMs() / 2.0 + create.meanMs(),
                batching.maxAgeMs() + create.p99Ms(),
                batching.putsPerSecond(),
                prices == null ? null : putsPerMonth / 1000 * prices.thousandWrites());
    }

    private static int slotBytes(Batching batching) {
        return (int) (LOAD_BYTES_PER_SECOND / batching.putsPerSecond());
    }
}
