// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.objectstore.ObjectStore;
import io.freshet.zones.calls.BrokerCalls;
import java.util.concurrent.Executor;

/**
 * What both ends of a relay need.
 *
 * @param brokerEpoch grows with each restart of the broker
 * @param executor may run tasks on the calling thread
 * @param maxBytes the memory that a relay holds for one owner, and that an owner holds for all relays
 */
public record RelayParts(
        int brokerId,
        long brokerEpoch,
        BrokerCalls calls,
        ObjectStore store,
        Clock clock,
        Scheduler scheduler,
        Executor executor,
        long maxBytes) {}
