// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/** Listens for Kafka clients. */
public interface KafkaServer extends AutoCloseable {
    /** The bound port of each listener, by listener name (port 0 in the configuration picks a free one). */
    Map<String, Integer> boundPorts();

    /** Binds further listeners. Throws FreshetException UNAVAILABLE if an address cannot be bound. */
    void listen(List<Listener> listeners);

    /** Lets {@linkplain KafkaRequest#markAsBulk bulk connections} on this listener exceed the limits on connections. */
    void reserveForBulk(String listenerName);

    /**
     * As {@link #close}, but bulk connections stay open.
     *
     * @param keptListeners the names of listeners that still accept new bulk connections
     */
    void closeToClients(Set<String> keptListeners);

    /** Changes how many connections may be open, and how fast new ones may come. Those that are open stay open. */
    void limitConnections(ConnectionLimits limits);

    /** Who is connected now, in no order; a client may have many connections. */
    List<ConnectedClient> clients();

    /** Request latencies over the last one or two minutes, or since the previous query. */
    List<RequestTimes> requestTimes();

    /** Completed requests, by API version. */
    RequestCounts<Short> requestVersions();

    /** The error codes in responses, including {@code NONE}. A response may have one for each partition. */
    RequestCounts<Errors> responseErrors();

    /** Stops accepting, lets requests in flight finish for a bounded time, then closes all connections and threads. */
    @Override
    void close();
}
