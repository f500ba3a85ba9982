// SPDX-License-Identifier: Apache-2.0
package kafka.security.minikdc;

import java.util.Properties;
import org.jspecify.annotations.NullMarked;

/**
 * Takes the place of Kafka's Kerberos server, which needs Apache Directory. All of its tests of SASL ask for the settings; those
 * that start the server are not run.
 */
@NullMarked
public final class MiniKdc {
    private MiniKdc() {}

    public static Properties createConfig() {
        return new Properties();
    }
}
