// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import io.freshet.tests.workload.Workload;
import io.freshet.tests.workload.WorkloadOptions;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The arguments of {@link CheckerMain}: {@code --name value} each. */
final class CheckerOptions {
    static final String USAGE = """
            Usage: freshet-check --bootstrap HOST:PORT [options]   clients against a running cluster
                   freshet-check [--brokers N] [options]           servers of its own, which a nemesis disrupts
                   freshet-check --check FILE                      judge a history again
              --seconds N        length of the run before the final reads (60)
              --rate N           records per second of all producers together (1000)
              --partitions N     (8)
              --replicas N       replication factor asked for (1)
              --producers N, --consumers N   (4, 6); a third of the consumers assigns, the others are in two groups
              --transactors N    clients that consume, write and commit or abort in transactions, on a topic of their own, each
                                 with a reader of committed records beside it (3)
              --life SECONDS     mean time until a client crashes (30)
              --history FILE     where the history is kept
              --final-seconds N  time for the final reads (120)
              --seed N           draws everything (from the clock)
              --lane LANE        the WAL of its own servers: block, s3, replicated, or express with three more S3 servers
                                 (replicated with three or more brokers, and otherwise s3)
              --nemesis LIST     of kill,controller,pair,voters,pause,restart,partition,slow,clock,store,outage,move,zone,
                                 routing (all that this machine permits; zone needs --racks or --zones, and routing needs --zones),
                                 and with --lane express wal-kill,wal-pause,wal-empty,wal-zone,wal-pair, and with --lane replicated
                                 machine,disk-full,disk-slow,disk-corrupt,disk-empty,disk-rollback,rolling,power,drain,scale
              --racks LIST       racks, such as a,b,c, over which its own servers are spread, without zone routing
              --zones LIST       availability zones, such as a,b,c, over which brokers and clients are spread; its own servers
                                 then run with zone.routing=strict, and there is at least one in each zone
              --override K=V     configuration of its own servers; may be repeated
              --store-latency N  seed of delays like S3's before the store; 0: none (0)
              --work DIR         folder for its own servers' data, emptied by the script""";

    private static final Map<String, String> DEFAULTS = Map.ofEntries(
            Map.entry("bootstrap", ""),
            Map.entry("brokers", "1"),
            Map.entry("check", ""),
            Map.entry("seconds", "60"),
            Map.entry("rate", "1000"),
            Map.entry("partitions", "8"),
            Map.entry("replicas", "1"),
            Map.entry("producers", "4"),
            Map.entry("consumers", "6"),
            Map.entry("transactors", "3"),
            Map.entry("life", "30"),
            Map.entry("history", ""),
            Map.entry("final-seconds", "120"),
            Map.entry("seed", ""),
            Map.entry("lane", ""),
            Map.entry("nemesis", ""),
            Map.entry("store-latency", "0"),
            Map.entry("racks", ""),
            Map.entry("zones", ""),
            Map.entry("work", "check"),
            Map.entry("distribution", ""));

    private final Map<String, String> values = new HashMap<>(DEFAULTS);
    private final Map<String, String> overrides = new HashMap<>();
    private final long seed;

    private CheckerOptions(String[] arguments) {
        for (int i = 0; i < arguments.length; i += 2) {
            String name = arguments[i].startsWith("--") ? arguments[i].substring(2) : "";
            if (i + 1 == arguments.length || !(values.containsKey(name) || name.equals("override"))) {
                throw new IllegalArgumentException("Not understood: " + arguments[i]);
            }
            if (name.equals("override")) {
                String[] pair = arguments[i + 1].split("=", 2);
                overrides.put(pair[0], pair[1]);
            } else {
                values.put(name, arguments[i + 1]);
            }
        }
        if (text("lane").isEmpty()) {
            values.put("lane", brokers() < 3 ? "s3" : "replicated");
        }
        if (!text("racks").isEmpty() && !zones().isEmpty()) {
            throw new IllegalArgumentException("--zones also sets the racks; omit --racks");
        }
        if (kinds().contains(Disruption.Kind.ROUTING) && zones().isEmpty()) {
            throw new IllegalArgumentException("The fault routing needs --zones");
        }
        if (kinds().contains(Disruption.Kind.ZONE) && racks().isEmpty()) {
            throw new IllegalArgumentException("The fault zone needs --racks or --zones");
        }
        if (kinds().contains(Disruption.Kind.SCALE) && !canScale()) {
            throw new IllegalArgumentException("The fault scale needs --brokers 4 or more");
        }
        if (!isExpress() && kinds().stream().anyMatch(Disruption.Kind::needsExpress)) {
            throw new IllegalArgumentException("The faults of WAL stores need --lane express");
        }
        if (!isReplicated() && kinds().stream().anyMatch(Disruption.Kind::needsReplicas)) {
            throw new IllegalArgumentException(
                    "The faults machine, disk-*, rolling, power, drain and scale need --lane replicated");
        }
        if (isReplicated() && brokers() < 3) {
            throw new IllegalArgumentException("--lane replicated needs --brokers 3 or more");
        }
        seed = text("seed").isEmpty() ? System.nanoTime() : number("seed");
    }

    /** @throws IllegalArgumentException for what cannot be understood */
    static CheckerOptions parse(String[] arguments) {
        return new CheckerOptions(arguments);
    }

    String text(String name) {
        return values.getOrDefault(name, "");
    }

    long number(String name) {
        return Long.parseLong(text(name));
    }

    /** At least one in each zone. */
    int brokers() {
        return Math.max((int) number("brokers"), racks().size());
    }

    /** Whether some of its own servers are not voters. */
    boolean canScale() {
        return brokers() > 3;
    }

    boolean isExpress() {
        return text("lane").equals("express");
    }

    boolean isReplicated() {
        return text("lane").equals("replicated");
    }

    long seed() {
        return seed;
    }

    Map<String, String> overrides() {
        return Map.copyOf(overrides);
    }

    /** The zones of clients and of zone routing. */
    List<String> zones() {
        return list("zones");
    }

    List<String> racks() {
        return zones().isEmpty() ? list("racks") : zones();
    }

    private List<String> list(String name) {
        return Stream.of(text(name).split(","))
                .map(String::strip)
                .filter(zone -> !zone.isEmpty())
                .distinct()
                .toList();
    }

    /** Empty: all that can be. */
    Set<Disruption.Kind> kinds() {
        EnumSet<Disruption.Kind> kinds = EnumSet.noneOf(Disruption.Kind.class);
        for (String name : text("nemesis").split(",")) {
            if (!name.isBlank()) {
                kinds.add(Disruption.Kind.valueOf(name.strip().replace('-', '_').toUpperCase(Locale.ROOT)));
            }
        }
        return kinds;
    }

    WorkloadOptions workload(String bootstrap, Map<String, String> topicConfigs) {
        Map<String, String> configs = new HashMap<>(topicConfigs);
        configs.put("retention.ms", "-1");
        configs.put(
                "message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE)); // of brokers whose clock is behind
        return Workload.mixed(
                        bootstrap, "check-" + Long.toString(System.currentTimeMillis(), Character.MAX_RADIX), (int)
                                number("partitions"))
                .topics((int) number("replicas"), configs)
                .producers((int) number("producers"), number("rate"))
                .consumers((int) number("consumers"))
                .transactors((int) number("transactors"))
                .lifeSeconds(number("life"))
                .seed(seed)
                .zones(zones());
    }
}
