// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.source;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Limits the URLs that a link makes a broker call, and where it uses the broker's AWS identity. As in Kafka, the lists are system
 * properties, so they can be changed only at broker startup. They are empty by default.
 */
public final class AllowedTargets {
    public static final String TOKEN_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    public static final String AWS_SOURCES = "freshet.link.aws.allowed.sources";
    public static final String AWS_ROLES = "freshet.link.aws.allowed.roles";

    private AllowedTargets() {}

    /** INVALID unless the settings are valid and this broker may use them. */
    public static void check(SourceSettings settings, String bootstrap) {
        settings.validate();
        require(TOKEN_URLS, settings.values().get(OAuthAuthentication.URL), "request tokens from ");
        if (settings.usesIam()) {
            require(AWS_SOURCES, bootstrap, "use IAM authentication with ");
            require(AWS_ROLES, settings.values().get(IamAuthentication.ROLE), "assume the role ");
        }
    }

    private static void require(String property, @Nullable String targets, String action) {
        if (targets != null
                && !split(System.getProperty(property, ""))
                        .containsAll(property.equals(AWS_SOURCES) ? split(targets) : List.of(targets))) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The broker is not allowed to " + action + targets + ". Add -D" + property + "=" + targets
                            + " to KAFKA_OPTS on all brokers, or extend that comma-separated list, and restart them");
        }
    }

    private static List<String> split(String list) {
        return Stream.of(list.split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
