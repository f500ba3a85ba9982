// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.health.Problem;
import java.util.Optional;

/** Reports metrics that reveal the names of protected topics and groups to other hosts. */
final class MetricsExposure {
    private MetricsExposure() {}

    /** @param isAuthenticating whether the rest of the HTTP listener requires authentication */
    static Optional<Problem> problem(ServerConfig config, boolean isAuthenticating) {
        boolean areTopicsProtected = isAuthenticating || config.authorizer().isPresent();
        boolean areMetricsProtected = "all".equals(config.kafka().getString(FreshetKeys.HTTP_LOGIN));
        if (!areTopicsProtected || areMetricsProtected || config.isHttpForThisMachine()) {
            return Optional.empty();
        }
        return Optional.of(Problem.note(
                "metrics_open",
                config.nodeId(),
                "The metrics of broker " + config.nodeId()
                        + " list its protected topics and groups to anyone who can reach " + config.httpListener(),
                (isAuthenticating ? "Give" : "Enable HTTP authentication, give")
                        + " your scraper a user with Describe on the cluster, and then set http.login=all on the brokers;"
                        + " see docs/guides/http-security.md#metrics"));
    }
}
