// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.proxy;

import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether this process may bypass its proxy, and where it does. Thread-safe. */
public final class ProxyFallback {
    /** A system property, because the table writer process inherits those. */
    public static final String PROPERTY = "freshet.proxy.fallback";

    private static final Logger LOG = LoggerFactory.getLogger(ProxyFallback.class);
    private static final Set<String> PROBLEMS = new ConcurrentSkipListSet<>();

    private ProxyFallback() {}

    /** Called before the first connection. Only a node that ran a release that ignored some proxy settings may fall back. */
    public static void setAllowed(boolean isAllowed) {
        System.setProperty(PROPERTY, Boolean.toString(isAllowed));
    }

    static boolean isAllowed(Properties properties) {
        return "true".equals(properties.getProperty(PROPERTY));
    }

    /** A command without a node's configuration is neither allowed nor forbidden to fall back. */
    static boolean isForbidden(Properties properties) {
        return "false".equals(properties.getProperty(PROPERTY));
    }

    /** Logs {@code problem}, which lasts until the process ends, as routes do. */
    public static void report(String problem) {
        PROBLEMS.add(problem);
        LOG.warn(problem);
    }

    public static List<String> problems() {
        return List.copyOf(PROBLEMS);
    }
}
