// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import io.freshet.broker.authorization.DenialLogLimiter;
import io.freshet.common.runtime.Clock;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator;
import org.apache.kafka.common.security.oauthbearer.JwtValidator;
import org.apache.kafka.common.security.oauthbearer.JwtValidatorException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerExtensionsValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.utils.Utils;
import org.jose4j.jwt.consumer.ErrorCodeValidator;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.lang.UnresolvableKeyException;

/**
 * Validates OAUTHBEARER tokens with Kafka's JWKS validator and reports why a token is rejected. Kafka's own handler logs the whole token, which
 * may be valid for another service. Reports are rate-limited. Thread-safe once configured.
 */
final class JwtCallbackHandler implements AuthenticateCallbackHandler {
    private static final int MAX_REASON_LENGTH = 500;

    private final JwtValidator validator = new BrokerJwtValidator();
    private final String listener;
    private final DenialLogLimiter rejections;
    private final Consumer<String> log;

    JwtCallbackHandler(String listener, Clock clock, Consumer<String> log) {
        this.listener = listener;
        this.rejections = new DenialLogLimiter(clock);
        this.log = log;
    }

    @Override
    public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> jaasEntries) {
        validator.configure(configs, mechanism, jaasEntries);
    }

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (callback instanceof OAuthBearerValidatorCallback validation) {
                validate(validation);
            } else if (callback instanceof OAuthBearerExtensionsValidatorCallback extensions) {
                extensions.inputExtensions().map().keySet().forEach(extensions::valid);
            } else {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }

    private void validate(OAuthBearerValidatorCallback callback) {
        try {
            callback.token(validator.validate(callback.tokenValue()));
        } catch (JwtValidatorException e) {
            String reason = reason(e).replaceAll("\\p{Cntrl}", "?");
            rejections
                    .logLine("Rejected a token under the OAUTHBEARER settings of listener " + listener + ": "
                            + reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH)))
                    .ifPresent(log);
            callback.error("invalid_token", null, null);
        }
    }

    /** Most messages of jose4j contain the token. Only those about the claims of a token with a valid signature are passed on. */
    private static String reason(JwtValidatorException error) {
        if (!(error.getCause() instanceof InvalidJwtException invalid)) {
            return String.valueOf(error.getMessage());
        }
        if (invalid.getCause() instanceof UnresolvableKeyException) {
            return "no key from sasl.oauthbearer.jwks.endpoint.url matches its key ID (kid) and algorithm";
        }
        return invalid.getErrorDetails().stream()
                .map(JwtCallbackHandler::reason)
                .distinct()
                .collect(Collectors.joining("; "));
    }

    private static String reason(ErrorCodeValidator.Error error) {
        return switch (error.getErrorCode()) {
            case ErrorCodes.EXPIRED -> "it has expired (exp)";
            case ErrorCodes.NOT_YET_VALID -> "it is not valid yet (nbf); check the clocks of the issuer and the broker";
            case ErrorCodes.EXPIRATION_MISSING -> "it has no expiration time (exp)";
            case ErrorCodes.ISSUED_AT_MISSING -> "it has no issue time (iat)";
            case ErrorCodes.AUDIENCE_MISSING, ErrorCodes.AUDIENCE_INVALID ->
                "it does not match sasl.oauthbearer.expected.audience: " + error.getErrorMessage();
            case ErrorCodes.ISSUER_MISSING, ErrorCodes.ISSUER_INVALID ->
                "it does not match sasl.oauthbearer.expected.issuer: " + error.getErrorMessage();
            case ErrorCodes.SIGNATURE_INVALID, ErrorCodes.SIGNATURE_MISSING -> "its signature is invalid";
            default -> "it is not a well-formed JWT that is signed with a supported algorithm";
        };
    }

    @Override
    public void close() {
        Utils.closeQuietly(validator, "JWT validator");
    }
}
