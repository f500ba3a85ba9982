// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.LongRun;
import io.freshet.tests.Slow;
import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** No common client fails, loses or duplicates records during a fault in which it does not on Kafka. */
@Slow.Cluster
class ClientMatrixST {
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(180);
    /** Kafka's session timeout is 9 seconds. */
    private static final Duration FREEZE_TIME = Duration.ofSeconds(15);

    private final List<ClientProcess> processes = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void saramaSurvivesACrash() throws Exception {
        run(
                Brokers.Kind.REPLICATED,
                Map.of(
                        "broker.session.timeout.ms",
                        "9000",
                        "group.initial.rebalance.delay.ms",
                        "0",
                        "balance.enabled",
                        "false"),
                List.of(Client.SARAMA),
                List.of(Fault.KILL));
    }

    @LongRun
    @ParameterizedTest
    @MethodSource("systems")
    @Expects("kafka.log exited with code 143 after SIGTERM")
    void allClientsSurviveAllFaults(Brokers.Kind system) throws Exception {
        run(system, Map.of(), selected("clients", Client.class), selected("faults", Fault.class));
    }

    static List<Brokers.Kind> systems() {
        return selected("systems", Brokers.Kind.class);
    }

    private static <E extends Enum<E>> List<E> selected(String property, Class<E> type) {
        String names = System.getProperty("freshet.matrix." + property);
        return names == null
                ? List.of(type.getEnumConstants())
                : Stream.of(names.toUpperCase(Locale.ROOT).replace('-', '_').split(","))
                        .map(name -> Enum.valueOf(type, name))
                        .toList();
    }

    private void run(Brokers.Kind system, Map<String, String> settings, List<Client> clients, List<Fault> faults)
            throws Exception {
        System.out.println("matrix: " + system + " in " + directory);
        List<String> topics = clients.stream().map(Client::topic).toList();
        try (Brokers brokers = new Brokers(system, directory, settings)) {
            brokers.startAll();
            brokers.createTopics(topics);
            brokers.move(topics, (brokers.controller() + 1) % 3);
            try (MetadataPoller poller = new MetadataPoller(brokers.nodes)) {
                for (Client client : clients) {
                    processes.add(new ClientProcess(client, brokers.bootstrap, directory));
                }
                awaitRecovery();
                for (Fault fault : faults) {
                    inject(fault, brokers, topics);
                }
                processes.forEach(ClientProcess::close);
                List<Cell> cells = processes.stream()
                        .flatMap(process -> process.count(brokers.read(process.client.topic())).stream())
                        .toList();
                System.out.println("matrix: " + Cell.HEADER);
                cells.forEach(cell -> System.out.println("matrix: " + cell));
                System.out.println(
                        "matrix: " + poller.responses + " Metadata responses, inconsistent: " + poller.inconsistencies);
                assertThat(poller.responses).hasPositiveValue();
                if (system != Brokers.Kind.KAFKA) {
                    assertThat(poller.inconsistencies)
                            .as("inconsistent Metadata")
                            .isEmpty();
                    assertThat(cells.stream().filter(cell -> !cell.isAcceptable(isOffline(system, cell.fault))))
                            .as(Cell.HEADER)
                            .isEmpty();
                }
            }
        } finally {
            processes.forEach(ClientProcess::close);
        }
    }

    /** The lock of a block WAL is its fencing, so it does not fail over while a frozen broker holds that lock. */
    private static boolean isOffline(Brokers.Kind system, Fault fault) {
        return system == Brokers.Kind.BLOCK && fault == Fault.FREEZE;
    }

    private void inject(Fault fault, Brokers brokers, List<String> topics) throws Exception {
        if (!brokers.nodes.stream().allMatch(ServerProcess::isAlive)) {
            returnPartitions(brokers);
        }
        switch (fault) {
            case NONE -> {}
            case MOVE -> {
                int index = (brokers.controller() + 2) % brokers.nodes.size();
                begin(fault);
                for (int partition = 0; partition < brokers.nodes.size(); partition++) {
                    brokers.move(topics, partition, index + partition);
                    awaitRecovery();
                }
                move(brokers, topics, 0);
            }
            case ROLLING_RESTART -> {
                begin(fault);
                for (ServerProcess node : brokers.nodes) {
                    node.stop();
                    brokers.startAll();
                }
                awaitRecovery();
            }
            case KILL, KILL_CONTROLLER -> {
                ServerProcess victim = move(brokers, topics, fault == Fault.KILL ? 1 : 0);
                begin(fault);
                FaultErrors.LOST_SESSION.allow();
                victim.kill();
                processes.forEach(ClientProcess::noteInFlight);
                awaitRecovery();
            }
            case FREEZE -> {
                ServerProcess victim = move(brokers, topics, 1);
                begin(fault);
                FaultErrors.LOST_STORE.allow();
                victim.signal("STOP");
                processes.forEach(ClientProcess::noteInFlight);
                Thread.sleep(FREEZE_TIME.toMillis());
                victim.signal("CONT");
                awaitRecovery();
                returnPartitions(brokers);
            }
        }
    }

    private void returnPartitions(Brokers brokers) {
        begin(Fault.MOVE);
        brokers.startAll();
        brokers.electPreferredLeaders();
        awaitRecovery();
        FaultErrors.end();
    }

    /** Moves the groups to the node that is {@code distance} after the active controller, and returns that node. */
    private ServerProcess move(Brokers brokers, List<String> topics, int distance) throws Exception {
        int index = (brokers.controller() + distance) % brokers.nodes.size();
        begin(Fault.MOVE);
        brokers.move(topics, index);
        awaitRecovery();
        return brokers.nodes.get(index);
    }

    private void begin(Fault fault) {
        System.out.println(Instant.now() + " " + fault);
        processes.forEach(process -> process.begin(fault));
    }

    /** A client that does not recover is a result, so the run continues without waiting for it again. */
    private void awaitRecovery() {
        processes.forEach(ClientProcess::mark);
        long deadlineNanos = System.nanoTime() + RECOVERY_TIMEOUT.toNanos();
        Awaitility.await()
                .forever()
                .until(() -> System.nanoTime() > deadlineNanos
                        || processes.stream().allMatch(process -> process.hasRecovered() || process.hasStalled()));
        processes.forEach(ClientProcess::noteStall);
    }
}
