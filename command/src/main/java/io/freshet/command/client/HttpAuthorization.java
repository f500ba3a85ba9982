// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.client;

import static org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule.OAUTHBEARER_MECHANISM;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Derives the HTTP {@code Authorization} header from a client's SASL settings. Thread-safe. */
public final class HttpAuthorization {
    private static final long RENEWAL_MARGIN_MS = 30_000;

    private final ClientFile file;
    private final Map<String, Object> values;
    private final String mechanism;
    private @Nullable OAuthBearerToken token;

    public HttpAuthorization(ClientFile file) {
        this.file = file;
        this.values = file.values();
        this.mechanism = String.valueOf(values.get(SaslConfigs.SASL_MECHANISM));
    }

    /** Empty if the client has neither a password nor a source of signed tokens. May block to get a token from its identity provider. */
    public synchronized Optional<String> header() {
        if (file.loginModules().isEmpty()) {
            return Optional.empty();
        }
        if (mechanism.equals(OAUTHBEARER_MECHANISM)) {
            return values.get(SaslConfigs.SASL_LOGIN_CALLBACK_HANDLER_CLASS) instanceof Class<?> handler
                    ? Optional.of("Bearer " + token(handler).value())
                    : Optional.empty();
        }
        Map<String, ?> options = file.loginModules().get(0).getOptions();
        if (options.get("username") instanceof String user && options.get("password") instanceof String password) {
            return Optional.of(basic(user, password));
        }
        return !mechanism.equals(SaslConfigs.GSSAPI_MECHANISM)
                        && values.get(SaslConfigs.SASL_CLIENT_CALLBACK_HANDLER_CLASS) instanceof Class<?> handler
                ? askForPassword(handler)
                : Optional.empty();
    }

    private OAuthBearerToken token(Class<?> handler) {
        OAuthBearerToken current = token;
        if (current == null || current.lifetimeMs() - System.currentTimeMillis() < RENEWAL_MARGIN_MS) {
            OAuthBearerTokenCallback callback = new OAuthBearerTokenCallback();
            ask(handler, callback);
            current = callback.token();
            if (current == null) {
                throw file.invalid("failed to get a valid OAuth token: " + callback.errorDescription(), null);
            }
            token = current;
        }
        return current;
    }

    private Optional<String> askForPassword(Class<?> handler) {
        NameCallback user = new NameCallback("User:");
        PasswordCallback password = new PasswordCallback("Password:", false);
        ask(handler, user, password);
        return user.getName() == null || password.getPassword() == null
                ? Optional.empty()
                : Optional.of(basic(user.getName(), new String(password.getPassword())));
    }

    private void ask(Class<?> type, Callback... callbacks) {
        try {
            AuthenticateCallbackHandler handler = (AuthenticateCallbackHandler) Utils.newInstance(type);
            try {
                handler.configure(values, mechanism, file.loginModules());
                handler.handle(callbacks);
            } finally {
                handler.close();
            }
        } catch (IOException | UnsupportedCallbackException | RuntimeException e) {
            throw file.invalid("failed to get the " + mechanism + " credentials: " + ClientErrors.describe(e), e);
        }
    }

    /** HTTP Basic cannot carry a colon in the name, so such a name is percent-encoded. */
    private static String basic(String user, String password) {
        String name = user.contains(":")
                ? user.replace("%", "%25").replace("+", "%2B").replace(":", "%3A")
                : user;
        return "Basic " + Base64.getEncoder().encodeToString((name + ":" + password).getBytes(StandardCharsets.UTF_8));
    }
}
