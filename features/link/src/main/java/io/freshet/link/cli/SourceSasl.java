// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cli;

import io.freshet.command.client.ClientFile;
import io.freshet.link.source.IamAuthentication;
import io.freshet.link.source.OAuthAuthentication;
import io.freshet.link.source.SourceSettings;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.SaslConfigs;

/** Converts the SASL settings of a client properties file into the inline settings of a link. */
final class SourceSasl {
    static final String LIBRDKAFKA_EXTENSIONS = "sasl.oauthbearer.extensions";

    private static final String OAUTH_PACKAGE = "org.apache.kafka.common.security.oauthbearer.";
    private static final String IAM_OVER_OAUTH = "software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler";
    private static final Set<String> STANDARD_CLASSES = Set.of(
            OAUTH_PACKAGE + "OAuthBearerLoginCallbackHandler",
            OAUTH_PACKAGE + "secured.OAuthBearerLoginCallbackHandler",
            OAUTH_PACKAGE + "ClientCredentialsJwtRetriever",
            OAUTH_PACKAGE + "DefaultJwtRetriever",
            IamAuthentication.HANDLER,
            IAM_OVER_OAUTH);
    private static final Map<String, String> OAUTH_OPTIONS = Map.of(
            "clientId",
            OAuthAuthentication.CLIENT_ID,
            "clientSecret",
            OAuthAuthentication.CLIENT_SECRET,
            "scope",
            OAuthAuthentication.SCOPE);
    private static final Set<String> IGNORED_OPTIONS =
            Set.of("awsDebugCreds", "awsMaxRetries", "awsMaxBackOffTimeMs", "awsAddDefaultProviders");

    private SourceSasl() {}

    /** Removes the classes that a broker chooses itself. MSK accepts both IAM mechanisms on the same port. */
    static void removeStandardClasses(Map<String, String> settings) {
        if (settings.getOrDefault(SaslConfigs.SASL_LOGIN_CALLBACK_HANDLER_CLASS, "")
                .strip()
                .equals(IAM_OVER_OAUTH)) {
            settings.put(SourceSettings.MECHANISM, IamAuthentication.MECHANISM);
        }
        settings.entrySet()
                .removeIf(entry -> entry.getKey().endsWith(".class")
                        && STANDARD_CLASSES.contains(entry.getValue().strip()));
    }

    static Map<String, String> read(ClientFile file) {
        String mechanism = file.settings()
                .getOrDefault(SourceSettings.MECHANISM, "GSSAPI")
                .strip()
                .toUpperCase(Locale.ROOT);
        if (!SourceSettings.MECHANISMS.contains(mechanism)) {
            throw file.invalid(
                    "links do not support the SASL mechanism " + mechanism + "; set sasl.mechanism to one of "
                            + new TreeSet<>(SourceSettings.MECHANISMS) + ", or use a TLS client certificate",
                    null);
        }
        Map<String, String> options = new TreeMap<>();
        if (!file.loginModules().isEmpty()) {
            file.loginModules().get(0).getOptions().forEach((name, value) -> {
                if (!IGNORED_OPTIONS.contains(name)) {
                    options.put(
                            OAUTH_OPTIONS.getOrDefault(name, SourceSettings.OPTION_PREFIX + name),
                            String.valueOf(value));
                }
            });
        }
        switch (mechanism) {
            case OAuthAuthentication.MECHANISM -> completeOAuth(file, options);
            case IamAuthentication.MECHANISM -> {
                if (options.containsKey("sasl.awsProfileName")) {
                    throw file.invalid(
                            "brokers cannot use an AWS profile of this machine; remove awsProfileName to use"
                                    + " their own identity, or replace it with awsRoleArn",
                            null);
                }
            }
            default -> {
                Set<String> keys = Set.of(SourceSettings.USERNAME, SourceSettings.PASSWORD, SourceSettings.IS_TOKEN);
                options.keySet().retainAll(keys);
                entries(file, keys).forEach(options::putIfAbsent);
            }
        }
        options.put(SourceSettings.MECHANISM, mechanism);
        return options;
    }

    private static void completeOAuth(ClientFile file, Map<String, String> options) {
        if (options.keySet().stream().anyMatch(key -> key.startsWith("sasl.ssl."))) {
            throw file.invalid(
                    "links do not support ssl options in sasl.jaas.config; remove them, and add the token"
                            + " endpoint's certificate authority to the truststore of the brokers' JVM",
                    null);
        }
        options.putAll(entries(file, OAuthAuthentication.KEYS));
        for (String extension :
                file.settings().getOrDefault(LIBRDKAFKA_EXTENSIONS, "").split(",", -1)) {
            String[] parts = extension.split("=", 2);
            if (parts.length == 2) {
                options.put("sasl.extension_" + parts[0].strip(), parts[1].strip());
            } else if (!extension.isBlank()) {
                throw file.invalid(LIBRDKAFKA_EXTENSIONS + " must have the form NAME=VALUE,NAME=VALUE", null);
            }
        }
    }

    private static Map<String, String> entries(ClientFile file, Set<String> keys) {
        return file.settings().entrySet().stream()
                .filter(entry -> keys.contains(entry.getKey()))
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().strip()));
    }
}
