// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.metadata.balance.ClusterLoad.Broker;
import io.freshet.metadata.balance.ClusterLoad.Led;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ZonePlannerTest {
    private static final int SEEDS = Integer.getInteger("freshet.test.seeds", 30);
    private static final double TOLERANCE = 0.1;
    private static final Load LOAD = new Load(1 << 20, 1 << 20, 20);
    private static final HomeZone A = new HomeZone("a", true);

    private final List<Broker> brokers = new ArrayList<>();
    private final List<Led> partitions = new ArrayList<>();

    /** One letter per broker, from ID 0; a capital stands for one that does not take part. */
    private void zones(String zones) {
        brokers.clear();
        for (char zone : zones.toCharArray()) {
            brokers.add(new Broker(
                    brokers.size(), String.valueOf(Character.toLowerCase(zone)), Character.isLowerCase(zone)));
        }
    }

    private void topic(int topic, HomeZone home, int... leaders) {
        for (int leader : leaders) {
            partitions.add(
                    new Led(new Uuid(1, topic), "t" + topic, partitions.size(), leader, LOAD, true, List.of(), home));
        }
    }

    private static Led with(Led led, int leader, Load load, boolean isMovable) {
        return new Led(led.topicId(), led.topic(), led.partition(), leader, load, isMovable, List.of(), led.home());
    }

    private BalancePlan step(int maxMoves) {
        Map<Integer, BrokerSum> sums = new HashMap<>();
        ZoneLayout layout = new ZoneLayout(brokers, TOLERANCE);
        for (Led led : partitions) {
            sums.computeIfAbsent(led.leader(), id -> new BrokerSum()).add(led.load());
            layout.add(led.topicId(), led.leader(), led.load(), led.isMovable(), led.home());
        }
        BalancePlan plan = BalancePlanner.plan(new ClusterLoad(brokers, partitions), TOLERANCE, maxMoves);
        assertThat(plan.moves().isEmpty() || BalancePlanner.isNeeded(brokers, sums, layout, TOLERANCE))
                .isTrue();
        assertThat(plan.moves()).hasSizeLessThanOrEqualTo(maxMoves);
        for (PlannedMove move : plan.moves()) {
            Led led = partitions.get(move.partition());
            assertThat(led.isMovable()
                            && brokers.get(led.leader()).takesPart()
                            && brokers.get(move.toBrokerId()).takesPart())
                    .isTrue();
            partitions.set(move.partition(), with(led, move.toBrokerId(), led.load(), true));
        }
        return plan;
    }

    private List<Integer> leaders(int topic) {
        return partitions.stream()
                .filter(led -> led.topic().equals("t" + topic))
                .map(Led::leader)
                .sorted()
                .toList();
    }

    private String zonesOf(int topic) {
        return leaders(topic).stream().map(id -> brokers.get(id).rack()).collect(Collectors.joining());
    }

    @Test
    void partitionsMoveHomeAndOthersMakeRoom() {
        zones("aabbcc");
        topic(0, A, 0, 1, 2, 3, 4, 5);
        for (int topic = 1; topic <= 12; topic++) {
            topic(topic, HomeZone.NONE, topic % 6);
        }

        BalancePlan plan = step(100);

        assertThat(leaders(0)).containsExactly(0, 0, 0, 1, 1, 1);
        assertThat(plan.moves().get(0).reason()).startsWith("home zone: producers in zone a");
        assertThat(step(100).loads()).allMatch(broker -> broker.partitions() == 3);
    }

    @Test
    void allPartitionsMoveToTheOnlyZoneThatWritesAndFluctuationsMoveNothing() {
        zones("aabbcc");
        topic(0, A, IntStream.range(0, 120).map(i -> i % 6).toArray());
        assertThat(step(30).isComplete()).isFalse();
        assertThat(step(100).leftOver()).isEmpty();
        assertThat(zonesOf(0)).matches("a+");

        Random random = new Random(1);
        for (int round = 0; round < 20; round++) {
            partitions.replaceAll(led -> with(
                    led,
                    led.leader(),
                    new Load(LOAD.bytesIn() * (0.8 + 0.4 * random.nextDouble()), LOAD.bytesOut(), 20),
                    true));
            assertThat(step(100).moves()).isEmpty();
        }
    }

    @Test
    void theFluctuationsOfANearlyIdleClusterMoveNothing() {
        zones("abc");
        for (int topic = 0; topic < 12; topic++) {
            topic(topic, HomeZone.NONE, 0, 1, 2);
        }

        Random random = new Random(1);
        int moves = 0;
        for (int round = 0; round < 100; round++) {
            partitions.replaceAll(led -> with(led, led.leader(), new Load(500, 1_500, 4 * random.nextDouble()), true));
            moves += step(100).moves().size();
        }

        assertThat(moves).isZero();
    }

    @Test
    void aSpreadTopicStaysWhenSomePartitionsGetAHome() {
        zones("abc");
        topic(0, new HomeZone("a", false), 0, 0, 0);
        topic(0, HomeZone.NONE, 1, 1, 1, 2, 2, 2);
        topic(1, HomeZone.NONE, IntStream.range(0, 90).map(i -> i % 3).toArray());

        assertThat(step(100).moves()).isEmpty();
    }

    @Test
    void aSpreadTopicWithHomesIsNotConcentratedByAnExchange() {
        zones("abc");
        topic(0, new HomeZone("a", false), 0, 0, 0);
        topic(0, HomeZone.NONE, 1, 1, 1, 2, 2, 2);
        topic(1, HomeZone.NONE, 0, 0, 0);
        IntStream.range(2, 8).forEach(topic -> topic(topic, HomeZone.NONE, 1 + topic % 2));

        assertThat(step(100).moves())
                .isNotEmpty()
                .noneMatch(move -> move.topic().equals("t0"));
    }

    @Test
    void manySmallRequestsAreBalanced() {
        zones("aa");
        topic(0, HomeZone.NONE, 0, 0, 1, 1);
        partitions.replaceAll(led -> with(led, led.leader(), new Load(0, 0, led.leader() == 0 ? 200 : 0), true));

        step(100);

        assertThat(step(100).loads()).allMatch(broker -> broker.load().requests() == 200);
    }

    @Test
    void aHomeThatIsNotSteadyKeepsPartitionsButAttractsNone() {
        zones("ab");
        topic(0, new HomeZone("a", false), 0, 0, 0, 0, 0, 0, 1);

        assertThat(step(100).moves()).isEmpty();
    }

    @Test
    void aHomeWithoutBrokersCountsOnlyWhenOneIsBack() {
        zones("Abc");
        topic(0, A, 1, 1, 1, 1);
        step(100);
        assertThat(zonesOf(0)).isEqualTo("bbcc");

        zones("abc");
        partitions.set(0, with(partitions.get(0), partitions.get(0).leader(), LOAD, false));
        step(100);
        assertThat(zonesOf(0)).matches("aaa[bc]");
    }

    @Test
    void spreadsEveryTopicWhenAZoneReturns() {
        zones("aabbcc");
        for (int topic = 0; topic < 8; topic++) {
            topic(topic, HomeZone.NONE, topic % 2, 2 + topic % 2, topic / 2);
        }

        assertThat(step(100).moves().get(0).reason()).startsWith("zone spread");
        step(100);

        assertThat(IntStream.range(0, 8).mapToObj(this::zonesOf)).containsOnly("abc");
        assertThat(step(100).loads()).allMatch(broker -> broker.partitions() == 4);
    }

    @Test
    void exchangesPartitionsToSpreadTopicsOfABalancedCluster() {
        zones("ab");
        topic(0, HomeZone.NONE, 0, 0);
        topic(1, HomeZone.NONE, 1, 1);

        assertThat(step(100).moves()).hasSize(2);
        assertThat(List.of(zonesOf(0), zonesOf(1))).containsOnly("ab");
    }

    @Test
    void randomClustersSettleWithPartitionsAtHome() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed * 7919L);
            zones("abc" + "aabBc".substring(random.nextInt(6)));
            partitions.clear();
            for (int topic = random.nextInt(12); topic >= 0; topic--) {
                HomeZone home = random.nextInt(3) == 0
                        ? new HomeZone("abd".substring(topic % 3, topic % 3 + 1), true)
                        : HomeZone.NONE;
                topic(topic, home, random.ints(1 + random.nextInt(12), 0, 3).toArray());
            }
            partitions.replaceAll(led -> with(led, led.leader(), LOAD.dividedBy(1 + random.nextInt(10)), true));

            int rounds = 0;
            while (!step(20).moves().isEmpty()) {
                assertThat(++rounds).as("rounds, seed %s", seed).isLessThan(30);
            }

            assertThat(partitions)
                    .as("seed %s", seed)
                    .allMatch(led -> !led.home().zone().matches("[ab]")
                            || led.home()
                                    .zone()
                                    .equals(brokers.get(led.leader()).rack()));
        }
    }
}
