// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.api.TableCluster;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.writers.TaskMessages.Request;
import io.freshet.tables.engine.writers.TaskMessages.Response;
import java.util.concurrent.CompletableFuture;

/** How committers reach the {@link WriterTasks} of any broker. Thread-safe; no call blocks. */
public record WriterBrokers(TableCluster cluster, WriterTasks own, Clock clock, Randomness randomness) {
    int self() {
        return cluster.brokerId();
    }

    String newTicket() {
        return randomness.nextUuid().toString();
    }

    /** A ticket for the slot that the committer's round has. */
    String lendOwnSlot(TopicTable topic) {
        String ticket = newTicket();
        own.lend(ticket, topic);
        return ticket;
    }

    /** Fails with UNAVAILABLE if the response has an error. */
    CompletableFuture<Response> send(int brokerId, Request request) {
        CompletableFuture<Response> response = brokerId == self()
                ? CompletableFuture.completedFuture(own.serve(request))
                : cluster.send(brokerId, TaskMessages.encode(request))
                        .thenApply(json -> TaskMessages.decode(json, Response.class));
        return response.thenApply(received -> {
            if (received.error() != null) {
                throw new FreshetException(ErrorKind.UNAVAILABLE, received.error());
            }
            return received;
        });
    }

    /** If the request is lost, the ticket expires. */
    @SuppressWarnings("FutureReturnValueIgnored")
    void cancel(int brokerId, String ticket) {
        send(brokerId, Request.cancelling(ticket));
    }
}
