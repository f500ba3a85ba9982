// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import io.freshet.common.FreshetException;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.writers.AssignedWriter.Reservation;
import io.freshet.tables.engine.writers.TaskMessages.Request;
import io.freshet.tables.engine.writers.TaskMessages.Reserve;
import io.freshet.tables.engine.writers.TaskMessages.Response;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reserves the writer slots of one commit: on the best brokers first, and what they cannot give on the next best. Blocks briefly. */
record Reservations(TopicTable topic, WriterBrokers brokers, AvoidedBrokers avoided) {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private record PendingRequest(int brokerId, List<String> tickets, CompletableFuture<Response> response) {}

    /** Between 1 and {@code wanted} slots. The first is that of the committer's round. */
    List<Reservation> reserve(Placement placement, int wanted) {
        Set<Integer> available = new HashSet<>(placement.layout().candidates());
        available.removeIf(broker -> avoided.contains(broker)
                || (broker != brokers.self() && topic.settings().containsKey(TopicTable.OLD_BROKERS)));
        List<Reservation> reserved = new ArrayList<>();
        reserved.add(new Reservation(brokers.self(), brokers.lendOwnSlot(topic)));
        long beganNanos = brokers.clock().nanoTime();
        while (reserved.size() < wanted && !available.isEmpty() && since(beganNanos) < 2 * TIMEOUT_NANOS) {
            List<Integer> present = reserved.stream().map(Reservation::brokerId).toList();
            long requestedNanos = brokers.clock().nanoTime();
            for (PendingRequest requested : request(placement.extend(present, wanted, available))) {
                List<String> granted = await(requested, TIMEOUT_NANOS - since(requestedNanos));
                granted.forEach(ticket -> reserved.add(new Reservation(requested.brokerId, ticket)));
                if (granted.size() < requested.tickets.size()) {
                    available.remove(requested.brokerId);
                }
            }
        }
        return reserved;
    }

    private List<PendingRequest> request(List<Integer> writers) {
        Map<Integer, List<String>> tickets = new TreeMap<>();
        writers.forEach(broker ->
                tickets.computeIfAbsent(broker, id -> new ArrayList<>()).add(brokers.newTicket()));
        List<PendingRequest> requested = new ArrayList<>();
        tickets.forEach((broker, own) -> requested.add(
                new PendingRequest(broker, own, brokers.send(broker, Request.of(new Reserve(topic, own))))));
        return requested;
    }

    private List<String> await(PendingRequest requested, long timeoutNanos) {
        try {
            return requested.response.get(timeoutNanos, TimeUnit.NANOSECONDS).granted();
        } catch (ExecutionException e) {
            avoided.failed(
                    requested.brokerId, String.valueOf(FreshetException.of(e).getMessage()));
            return List.of();
        } catch (TimeoutException e) {
            avoided.failed(
                    requested.brokerId, "It did not respond in time, possibly because its table service is starting");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        requested.tickets.forEach(ticket -> brokers.cancel(requested.brokerId, ticket));
        return List.of();
    }

    private long since(long nanos) {
        return brokers.clock().nanoTime() - nanos;
    }
}
