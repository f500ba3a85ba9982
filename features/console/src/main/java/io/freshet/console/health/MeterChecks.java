// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import static io.freshet.broker.health.Problem.BAD;
import static io.freshet.broker.health.Problem.NOTE;

import io.freshet.broker.health.Problem;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The problems that follow from this broker's meters, so that features need no further interface. Thread-safe. */
final class MeterChecks {
    private static final Duration SKIPPING_PERIOD = Duration.ofMinutes(15);

    /**
     * A gauge that must not exceed a limit. The alert with the same {@code check} label has the same condition.
     *
     * @param tag names the subject; empty if that is the broker
     * @param what a format for the subject, the value and a plural suffix; {@code advice} gets only the subject
     */
    record Limit(String check, String level, String gauge, double max, String tag, String what, String advice) {}

    static final List<Limit> LIMITS = List.of(
            new Limit(
                    "damage",
                    BAD,
                    "freshet.storage.damaged.objects",
                    0,
                    "",
                    "Broker %s has found %s missing or damaged data object%s",
                    "bin/freshet storage repair lists the affected records and repairs them"),
            new Limit(
                    "connections",
                    BAD,
                    "freshet.network.connections.full",
                    0,
                    "",
                    "Broker %s has reached max.connections and rejects new connections",
                    "Stop clients that hold many connections; the console lists them. Then raise the limit if necessary"),
            new Limit(
                    "request_memory",
                    BAD,
                    "freshet.network.request.memory.wait.seconds",
                    20,
                    "",
                    "A request has waited for memory on broker %s for %s second%s",
                    "Earlier requests hold that memory. Fix any other problem that delays them, or give the broker more memory"),
            new Limit(
                    "wal_full",
                    NOTE,
                    "freshet.storage.wal.used",
                    0.7,
                    "",
                    "A WAL of broker %s is more than 70%% full",
                    "Producers are throttled at about 75%%. Check the object store"),
            new Limit(
                    "compaction",
                    NOTE,
                    "freshet.compaction.backlog.segments",
                    10_000,
                    "",
                    "Object compaction on broker %s is %s segments behind, so the metadata grows",
                    "Check the broker's log and its storage.compaction settings, or add brokers"),
            new Limit(
                    "log_compaction",
                    NOTE,
                    "freshet.cleaning.quarantined",
                    0,
                    "",
                    "Log compaction on broker %s skips %s partition%s because of an error",
                    "Check the broker's log"),
            new Limit(
                    "authorizer",
                    BAD,
                    "freshet.authorizer.failing",
                    0,
                    "",
                    "The authorizer of broker %s has failed or is blocked, so requests may fail",
                    "Check the broker's log, and the services that the plugin depends on"),
            new Limit(
                    "quota_callback",
                    BAD,
                    "freshet.quota.callback.failing",
                    0,
                    "",
                    "The quota callback of broker %s has failed or is blocked, so requests may fail",
                    "Check the broker's log, and the services that the plugin depends on"),
            new Limit(
                    "reporters",
                    NOTE,
                    "freshet.reporters.failed",
                    0,
                    "",
                    "Broker %s has %s failed or blocked metrics reporter%s",
                    "Check the broker's log. Fix the reporter, or remove it from metric.reporters or kafka.metrics.reporters"),
            new Limit(
                    "erasure",
                    NOTE,
                    "freshet.erasure.overdue.seconds",
                    0,
                    "",
                    "Broker %s may have missed the deadline for erasing removed records from the object store",
                    "Look for \"Failed to erase\" in the broker's log. Without that warning, the broker is catching up"),
            new Limit(
                    "table_erasure",
                    NOTE,
                    "freshet.table.erasure.blocked",
                    0,
                    "topic",
                    "The table of topic %s keeps deleted rows beyond the erasure deadline",
                    "bin/freshet table info --topic %s shows what keeps them"),
            new Limit(
                    "table_incomplete",
                    NOTE,
                    "freshet.table.dead.letters",
                    0,
                    "topic",
                    "The table of topic %s has %s dead letter%s instead of rows",
                    "Read the reasons with bin/freshet table dlq list --topic %s, and then replay or discard them"),
            new Limit(
                    "table_publisher",
                    BAD,
                    "freshet.table.without.publisher",
                    0,
                    "",
                    "Broker %s reports %s table%s without a publisher",
                    "bin/freshet table info shows which ones and why"),
            new Limit(
                    "link",
                    BAD,
                    "freshet.link.problems",
                    0,
                    "link",
                    "The link %s has %s problem%s",
                    "bin/freshet link status %s shows the affected topics and the fix"),
            new Limit(
                    "link_lag",
                    NOTE,
                    "freshet.link.lag.seconds",
                    300,
                    "link",
                    "The copy of link %s is more than 5 minutes behind",
                    "That is normal during the first copy. Otherwise, check the network to the source, its quotas, and the link's --max-bytes-per-second"),
            new Limit(
                    "link_feed",
                    NOTE,
                    "freshet.link.feed.lag.records",
                    10_000,
                    "link",
                    "The source of link %s lacks more than 10,000 records of a switched topic, which therefore cannot be returned",
                    "Check the source with bin/freshet link status %s, or run bin/freshet link finish"));

    /** @param samples in which records were skipped since the last row */
    private record Skipping(double rows, double skipped, int samples, long lastSkipMs) {}

    private final MeterRegistry meters;
    private final String brokerId;
    private volatile Map<String, Skipping> tables = Map.of();

    MeterChecks(MeterRegistry meters, int brokerId) {
        this.meters = meters;
        this.brokerId = Integer.toString(brokerId);
    }

    /** Must be called regularly, by one thread. */
    void sample(long nowMs) {
        Map<String, Double> rows = byTopic("freshet.table.rows");
        Map<String, Skipping> next = new HashMap<>();
        byTopic("freshet.table.skipped.records").forEach((topic, skipped) -> {
            Skipping last = tables.getOrDefault(topic, new Skipping(0, 0, 0, nowMs));
            double published = rows.getOrDefault(topic, 0.0);
            if (published != last.rows || (skipped == last.skipped && isOld(last, nowMs))) {
                next.put(topic, new Skipping(published, skipped, 0, nowMs));
            } else {
                next.put(
                        topic,
                        skipped > last.skipped ? new Skipping(published, skipped, last.samples + 1, nowMs) : last);
            }
        });
        tables = next;
    }

    private static boolean isOld(Skipping table, long nowMs) {
        return nowMs - table.lastSkipMs > SKIPPING_PERIOD.toMillis();
    }

    private Map<String, Double> byTopic(String name) {
        Map<String, Double> counts = new HashMap<>();
        for (Counter counter : meters.find(name).counters()) {
            counts.put(String.valueOf(counter.getId().getTag("topic")), counter.count());
        }
        return counts;
    }

    /** Whether the replicated WAL has too few fast disks to avoid the slow ones. */
    boolean isLimitedByDisks() {
        return meters.find("freshet.wal.replicas.saturated").gauges().stream().anyMatch(gauge -> gauge.value() > 1);
    }

    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        for (Limit limit : LIMITS) {
            for (Gauge gauge : meters.find(limit.gauge).gauges()) {
                double value = gauge.value();
                if (value > limit.max) {
                    String subject = limit.tag.isEmpty()
                            ? brokerId
                            : String.valueOf(gauge.getId().getTag(limit.tag));
                    problems.add(new Problem(
                            limit.level,
                            limit.what.formatted(subject, (long) value, value == 1 ? "" : "s"),
                            limit.advice.formatted(subject),
                            limit.check,
                            subject,
                            limit.tag.equals("topic") ? subject : null,
                            "",
                            false));
                }
            }
        }
        tables.forEach((topic, table) -> {
            if (table.samples >= 2) {
                problems.add(Problem.note(
                                "table_skipping",
                                topic,
                                "The table of topic " + topic + " skips all new records",
                                "Set table.errors=table, and read the reasons with bin/freshet table dlq list --topic "
                                        + topic)
                        .ofTopic());
            }
        });
        return problems;
    }
}
