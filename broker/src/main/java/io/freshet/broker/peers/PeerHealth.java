// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.peers;

import io.freshet.broker.health.Problem;
import io.freshet.common.FreshetException;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether this broker can connect to the active brokers, authenticate, and send inter-broker requests. Heartbeats do not show
 * that, because they go to the controller. Safe for use by many threads.
 */
public final class PeerHealth {
    /** Longer than a probe can take. */
    public static final long PERIOD_MS = 15_000;

    private static final Logger LOG = LoggerFactory.getLogger(PeerHealth.class);

    private final String listener;
    private final Supplier<Set<Integer>> brokers;
    private final IntFunction<CompletableFuture<Errors>> probe;
    private final Set<Integer> failedOnce = new HashSet<>();
    private final Map<Integer, Problem> problems = new TreeMap<>();

    /**
     * @param brokers the ids of the brokers that should be reachable now
     * @param probe sends a request that requires ClusterAction, and returns the error of its response
     */
    public PeerHealth(
            String listener,
            Supplier<Set<Integer>> brokers,
            IntFunction<CompletableFuture<Errors>> probe,
            MeterRegistry meters) {
        this.listener = listener;
        this.brokers = brokers;
        this.probe = probe;
        Gauge.builder("freshet.peers.unreachable", () -> problems().size()).register(meters);
    }

    /** Probes each broker once. Does not block. */
    public void check() {
        Set<Integer> active = brokers.get();
        synchronized (this) {
            failedOnce.retainAll(active);
            problems.keySet().retainAll(active);
        }
        for (int id : active) {
            probe.apply(id).whenComplete((error, failure) -> {
                if (failure != null) {
                    failed(
                            id,
                            "cannot connect to broker " + id + " on listener " + listener + " ("
                                    + FreshetException.of(failure).getMessage()
                                    + ")",
                            "If it is running, check advertised.listeners, the network, and the listener's TLS and SASL settings");
                } else if (error == Errors.CLUSTER_AUTHORIZATION_FAILED) {
                    failed(
                            id,
                            "broker " + id + " denies the requests of this broker on listener " + listener,
                            "Add the brokers' principal to super.users");
                } else if (error == Recipient.WRONG_NODE) {
                    failed(
                            id,
                            "another node responds at the address of broker " + id + " on listener " + listener,
                            "Correct that broker's advertised.listeners");
                } else {
                    succeeded(id);
                }
            });
        }
    }

    /** A single failure is normal while a broker starts or stops. */
    private synchronized void failed(int id, String what, String advice) {
        if (!failedOnce.add(id) && problems.putIfAbsent(id, Problem.error("peer/" + id, what, advice)) == null) {
            LOG.error("Transactions, share groups and tables may fail: {}. {}", what, advice);
        }
    }

    private synchronized void succeeded(int id) {
        failedOnce.remove(id);
        if (problems.remove(id) != null) {
            LOG.info("Broker {} is reachable again on listener {}", id, listener);
        }
    }

    /** One problem for each broker that failed the last two probes. */
    public synchronized List<Problem> problems() {
        return List.copyOf(problems.values());
    }
}
