// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.lifecycle;

import io.freshet.broker.authentication.NodeSecurity;
import io.freshet.broker.health.HealthChecks;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Scheduler;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

/** What every part takes from its process. */
public record NodeRuntime(
        Clock clock,
        Scheduler scheduler,
        Randomness randomness,
        PrometheusMeterRegistry meters,
        NodeSecurity security,
        HealthChecks health) {}
