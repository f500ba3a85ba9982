// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.broker.traffic.TopicTraffic;
import io.freshet.common.runtime.Clock;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * This broker's traffic lately: the last hour in steps of 15 s and the last day in minutes, and the last hour of the {@link #BUSIEST} topics;
 * less than 1 MB however many topics there are, and a few numbers for each topic besides. Sampled by the scheduler, read from any thread.
 */
final class TrafficHistory {
    /** From one sample to the next. */
    static final long SAMPLE_MS = 5_000;

    /** Topics with a history of their own. */
    static final int BUSIEST = 200;

    private static final long HOUR_STEP_MS = 15_000;
    private static final int HOUR_STEPS = 241;
    private static final long DAY_STEP_MS = 60_000;
    private static final int DAY_STEPS = 1441;

    private final Supplier<Collection<TopicTraffic>> traffic;
    private final Clock clock;
    private final Pair hour = new Pair(HOUR_STEP_MS, HOUR_STEPS);
    private final Pair day = new Pair(DAY_STEP_MS, DAY_STEPS);
    private Map<Uuid, Pace> paces = new HashMap<>();
    private final Map<Uuid, Pair> busiest = new HashMap<>();
    private long sampledAtNs;

    TrafficHistory(Supplier<Collection<TopicTraffic>> traffic, Clock clock) {
        this.traffic = traffic;
        this.clock = clock;
        this.sampledAtNs = clock.nanoTime();
    }

    /** Bytes written and read. */
    private record Pair(TimeSeries.Ring in, TimeSeries.Ring out) {
        Pair(long stepMs, int steps) {
            this(new TimeSeries.Ring(stepMs, steps), new TimeSeries.Ring(stepMs, steps));
        }

        void add(long atMs, double bytesIn, double bytesOut) {
            in.add(atMs, bytesIn);
            out.add(atMs, bytesOut);
        }

        Traffic traffic() {
            return new Traffic(in.perSecond(), out.perSecond());
        }
    }

    /** Bytes per second. */
    record Traffic(TimeSeries in, TimeSeries out) {
        static Traffic sum(List<Traffic> parts) {
            return new Traffic(
                    TimeSeries.sum(parts.stream().map(Traffic::in).toList()),
                    TimeSeries.sum(parts.stream().map(Traffic::out).toList()));
        }
    }

    /** Per second, over about the last quarter of a minute. */
    record Rates(double bytesIn, double bytesOut, double recordsIn) {
        static final Rates NONE = new Rates(0, 0, 0);

        Rates plus(Rates other) {
            return new Rates(bytesIn + other.bytesIn, bytesOut + other.bytesOut, recordsIn + other.recordsIn);
        }
    }

    /** What was counted of a topic, and how fast that grows. */
    private static final class Pace {
        /** Of the newest sample in the average. */
        private static final double SHARE = 0.4;

        /** What was counted before a topic is seen for the first time is new as well. */
        private TopicTraffic.@Nullable Totals last;

        private Rates added = Rates.NONE;
        private Rates rates = Rates.NONE;

        void advance(TopicTraffic.Totals now, double seconds) {
            TopicTraffic.Totals before = last;
            double share = before == null ? 1 : SHARE;
            added = new Rates(
                    now.bytesIn() - (before == null ? 0 : before.bytesIn()),
                    now.bytesOut() - (before == null ? 0 : before.bytesOut()),
                    now.recordsIn() - (before == null ? 0 : before.recordsIn()));
            last = now;
            rates = new Rates(
                    mix(rates.bytesIn, added.bytesIn / seconds, share),
                    mix(rates.bytesOut, added.bytesOut / seconds, share),
                    mix(rates.recordsIn, added.recordsIn / seconds, share));
        }

        double busy() {
            return rates.bytesIn + rates.bytesOut;
        }

        /** A moving average only approaches zero, so it needs a cutoff. */
        private static double mix(double before, double now, double share) {
            double mixed = before + share * (now - before);
            return mixed < 0.01 ? 0 : mixed;
        }
    }

    /** To be called every {@link #SAMPLE_MS}. */
    synchronized void sample() {
        long nowNs = clock.nanoTime();
        double seconds = (nowNs - sampledAtNs) / 1e9;
        if (seconds <= 0) {
            return;
        }
        sampledAtNs = nowNs;
        long atMs = clock.wallMs();
        Map<Uuid, Pace> present = new HashMap<>();
        Rates sum = Rates.NONE;
        for (TopicTraffic topic : traffic.get()) {
            Pace pace = paces.getOrDefault(topic.topicId(), new Pace());
            pace.advance(topic.totals(), seconds);
            present.put(topic.topicId(), pace);
            sum = sum.plus(pace.added);
        }
        paces = present;
        hour.add(atMs, sum.bytesIn, sum.bytesOut);
        day.add(atMs, sum.bytesIn, sum.bytesOut);
        chooseBusiest();
        busiest.forEach((id, steps) -> {
            Rates added = present.getOrDefault(id, new Pace()).added;
            steps.add(atMs, added.bytesIn, added.bytesOut);
        });
    }

    /** A topic that becomes busier than the least busy one with a history takes its place. */
    private void chooseBusiest() {
        busiest.keySet().retainAll(paces.keySet());
        List<Uuid> others = paces.entrySet().stream()
                .filter(entry ->
                        !busiest.containsKey(entry.getKey()) && entry.getValue().busy() > 0)
                .sorted(Comparator.comparingDouble(entry -> -entry.getValue().busy()))
                .limit(BUSIEST)
                .map(Map.Entry::getKey)
                .toList();
        List<Uuid> min = busiest.keySet().stream()
                .sorted(Comparator.comparingDouble(this::busy))
                .toList();
        int replaced = 0;
        for (Uuid other : others) {
            if (busiest.size() >= BUSIEST) {
                if (replaced >= min.size() || busy(min.get(replaced)) >= busy(other)) {
                    return;
                }
                busiest.remove(min.get(replaced++));
            }
            busiest.put(other, new Pair(HOUR_STEP_MS, HOUR_STEPS));
        }
    }

    private double busy(Uuid topic) {
        return paces.getOrDefault(topic, new Pace()).busy();
    }

    synchronized Traffic hour() {
        return hour.traffic();
    }

    synchronized Traffic day() {
        return day.traffic();
    }

    /** Empty values for a topic that is not among the busiest. */
    synchronized Traffic hour(Uuid topic) {
        Pair steps = busiest.get(topic);
        return (steps == null ? new Pair(HOUR_STEP_MS, 1) : steps).traffic();
    }

    synchronized Rates rates(Uuid topic) {
        Pace pace = paces.get(topic);
        return pace == null ? Rates.NONE : pace.rates;
    }
}
