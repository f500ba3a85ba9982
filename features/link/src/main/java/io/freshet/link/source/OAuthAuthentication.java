// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.source;

import java.net.URL;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;

/** SASL/OAUTHBEARER with the client credentials grant. Kafka's client obtains and renews the tokens. */
public final class OAuthAuthentication implements SaslAuthentication {
    public static final String MECHANISM = "OAUTHBEARER";
    public static final String URL = "sasl.oauthbearer.token.endpoint.url";
    public static final String CLIENT_ID = "sasl.oauthbearer.client.credentials.client.id";
    public static final String CLIENT_SECRET = "sasl.oauthbearer.client.credentials.client.secret";
    public static final String SCOPE = "sasl.oauthbearer.scope";
    /** They have the same meaning as in Kafka's clients. */
    public static final Set<String> KEYS = Set.of(
            URL,
            CLIENT_ID,
            CLIENT_SECRET,
            SCOPE,
            "sasl.oauthbearer.header.urlencode",
            "sasl.oauthbearer.scope.claim.name",
            "sasl.oauthbearer.sub.claim.name");

    private static final String TIMEOUT_MS = "10000";

    OAuthAuthentication() {}

    @Override
    public boolean supports(String key) {
        return KEYS.contains(key) || isExtension(key);
    }

    private static boolean isExtension(String key) {
        return key.matches("sasl\\.extension_[A-Za-z]+");
    }

    @Override
    public Map<String, String> forClient(Map<String, String> values) {
        // Kafka's client would send the contents of a file: URL to the source.
        if (!values.getOrDefault(URL, "").matches("https?://[^\\s/@]+(/\\S*)?")) {
            throw SourceSettings.invalid(URL + " must be an https:// or http:// URL without credentials");
        }
        if (!values.containsKey(CLIENT_ID) || !values.containsKey(CLIENT_SECRET)) {
            throw SourceSettings.invalid(
                    "links support only OAuth's client credentials grant; set clientId and clientSecret in sasl.jaas.config");
        }
        Map<String, String> client = new HashMap<>(values);
        client.keySet().retainAll(KEYS);
        client.put(
                SaslConfigs.SASL_JAAS_CONFIG,
                SaslAuthentication.jaas(
                        OAuthBearerLoginModule.class.getName(),
                        SaslAuthentication.options(values, OAuthAuthentication::isExtension)));
        client.put(SaslConfigs.SASL_LOGIN_CALLBACK_HANDLER_CLASS, OAuthBearerLoginCallbackHandler.class.getName());
        // By default, a token request has no timeout.
        client.put(SaslConfigs.SASL_LOGIN_CONNECT_TIMEOUT_MS, TIMEOUT_MS);
        client.put(SaslConfigs.SASL_LOGIN_READ_TIMEOUT_MS, TIMEOUT_MS);
        return client;
    }
}
