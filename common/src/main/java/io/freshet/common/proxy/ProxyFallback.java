// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.proxy;

import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether this process may bypass its proxy, and where it does. Thread-safe. */
public final class ProxyFallback {
    /** A system property, because the table writer process inherits those. */
    public static final String PROPERTY = "freshet.proxy.fallback";

    private static final Logger LOG = LoggerFactory.getLogger(ProxyFallback.class);
    private static final String DECIDING = "deciding";
    private static final Set<String> PROBLEMS = new ConcurrentSkipListSet<>();

    private ProxyFallback() {}

    /** False without proxy settings, because there is only one route then. */
    public static boolean needsDecision() {
        String state = System.getProperty(PROPERTY, DECIDING);
        return state.equals(DECIDING) && ProxyVariables.isAnySet(System.getenv(), System.getProperties());
    }

    /**
     * Decides once for the process, before any other connection is opened. If {@code isEarlierCluster} throws, nothing is decided.
     *
     * @param isEarlierCluster may fall back itself, so it must only read, and must close its connections
     */
    public static void decide(BooleanSupplier isEarlierCluster) {
        if (!needsDecision()) {
            return;
        }
        System.setProperty(PROPERTY, DECIDING);
        try {
            System.setProperty(PROPERTY, Boolean.toString(isEarlierCluster.getAsBoolean()));
        } finally {
            System.getProperties().remove(PROPERTY, DECIDING);
            if (isAllowed(System.getProperties())) {
                PROBLEMS.forEach(LOG::warn);
            } else {
                RouteChoice.forgetRoutes();
                PROBLEMS.clear();
            }
        }
    }

    static boolean isAllowed(Properties properties) {
        return "true".equals(properties.getProperty(PROPERTY)) || DECIDING.equals(properties.getProperty(PROPERTY));
    }

    /** A command that does not know the cluster is neither allowed nor forbidden to fall back. */
    static boolean isForbidden(Properties properties) {
        return "false".equals(properties.getProperty(PROPERTY));
    }

    /** Logs {@code problem}, which lasts until the process ends, as routes do. */
    public static void report(String problem) {
        PROBLEMS.add(problem);
        if (!DECIDING.equals(System.getProperty(PROPERTY))) {
            LOG.warn(problem);
        }
    }

    public static List<String> problems() {
        return List.copyOf(PROBLEMS);
    }
}
