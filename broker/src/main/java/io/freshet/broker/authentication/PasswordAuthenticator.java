// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import io.freshet.protocol.ListenerSecurity.Peer;
import io.freshet.protocol.SaslMechanisms.Exchange;
import io.freshet.protocol.SaslMechanisms.Identity;
import io.freshet.protocol.SaslMechanisms.Step;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;

/**
 * Authenticates a user name and password, for example on the HTTP listener. It uses the PLAIN and SCRAM mechanisms of the Kafka listeners,
 * so the same credentials are accepted and yield the same principal. Thread-safe.
 */
public final class PasswordAuthenticator {
    private final List<Mechanism> mechanisms;

    private record Mechanism(String listener, String mechanism, SaslServers saslServers) {}

    /** A user, and the listener and mechanism that check the user's password. */
    public record Account(String user, String listener, String mechanism) {}

    /**
     * A successful authentication.
     *
     * @param credential the account's {@link #credential} before the password was checked
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Accepted(Identity identity, Account account, byte[] credential) {}

    private PasswordAuthenticator(List<Mechanism> mechanisms) {
        this.mechanisms = List.copyOf(mechanisms);
    }

    /** Of a node that serves no clients. */
    public static PasswordAuthenticator none() {
        return new PasswordAuthenticator(List.of());
    }

    /** Those of {@code listeners}; users of SCRAM are the cluster's, so that one listener stands for all. */
    public static PasswordAuthenticator of(ListenerSecurities securities, List<Endpoint> listeners) {
        List<Mechanism> mechanisms = new ArrayList<>();
        Set<String> scram = new HashSet<>();
        for (Endpoint listener : listeners) {
            if (!(securities.of(listener.listener()).saslMechanisms() instanceof SaslServers saslServers)) {
                continue;
            }
            for (String mechanism : saslServers.names()) {
                if (mechanism.equals(PlainSaslServer.PLAIN_MECHANISM)
                        || (ScramMechanism.isScram(mechanism) && scram.add(mechanism))) {
                    mechanisms.add(new Mechanism(listener.listener(), mechanism, saslServers));
                }
            }
        }
        return new PasswordAuthenticator(mechanisms);
    }

    /** Whether no user has a password: clients present certificates, tokens, tickets or no credentials. */
    public boolean isEmpty() {
        return mechanisms.isEmpty();
    }

    /** The delay before responding to a failed authentication. */
    public long failureDelayMs() {
        return mechanisms.stream()
                .mapToLong(candidate -> candidate.saslServers.failureDelayMs())
                .max()
                .orElse(0);
    }

    /**
     * Who {@code user} is. May block.
     *
     * @throws SaslAuthenticationException if no mechanism takes the password
     */
    public Accepted authenticate(String user, String password, InetAddress address) {
        for (Mechanism candidate : mechanisms) {
            Peer peer = new Peer(address, candidate.listener, null);
            Optional<byte[]> credential = candidate.saslServers.credential(candidate.mechanism, user);
            try (Exchange exchange = candidate.saslServers.begin(candidate.mechanism, peer)) {
                Identity identity = candidate.mechanism.equals(PlainSaslServer.PLAIN_MECHANISM)
                        ? plain(exchange, user, password)
                        : scram(exchange, candidate.mechanism, user, password);
                return new Accepted(
                        identity,
                        new Account(user, candidate.listener, candidate.mechanism),
                        credential.orElse(new byte[0]));
            } catch (SaslAuthenticationException | SaslException e) {
                continue; // perhaps another mechanism knows the user
            }
        }
        throw new SaslAuthenticationException("invalid username or password");
    }

    /**
     * A secret that is the same on every broker that has the account, and that changes with the password. Empty if the account does not exist.
     * It has no bytes if a custom callback handler checks the passwords.
     */
    public Optional<byte[]> credential(Account account) {
        return doorOf(account)
                .flatMap(candidate -> candidate.saslServers.credential(candidate.mechanism, account.user));
    }

    /**
     * The principal of an account that the caller has authenticated by other means. May block.
     *
     * @throws SaslAuthenticationException if this broker does not have the account's mechanism
     */
    public KafkaPrincipal principal(Account account, InetAddress address) {
        Mechanism candidate = doorOf(account).orElseThrow(() -> new SaslAuthenticationException("unknown user"));
        return candidate.saslServers.principal(
                new CompletedExchange(candidate.mechanism, account.user), new Peer(address, candidate.listener, null));
    }

    private Optional<Mechanism> doorOf(Account account) {
        return mechanisms.stream()
                .filter(candidate -> candidate.mechanism.equals(account.mechanism)
                        && (ScramMechanism.isScram(candidate.mechanism) || candidate.listener.equals(account.listener)))
                .findFirst();
    }

    private static Identity plain(Exchange exchange, String user, String password) {
        if (user.isEmpty() || user.indexOf('\0') >= 0 || password.indexOf('\0') >= 0) {
            throw new SaslAuthenticationException("unknown user");
        }
        return known(exchange.evaluate(("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8)));
    }

    /** Plays the client's part, which knows the password. */
    private static Identity scram(Exchange exchange, String mechanism, String user, String password)
            throws SaslException {
        SaslClient client = client(mechanism, callbacks -> {
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback name) {
                    name.setName(user);
                } else if (callback instanceof PasswordCallback secret) {
                    secret.setPassword(password.toCharArray());
                }
            }
        });
        try {
            Step first = exchange.evaluate(client.evaluateChallenge(new byte[0]));
            return known(exchange.evaluate(client.evaluateChallenge(first.token())));
        } finally {
            client.dispose();
        }
    }

    private static SaslClient client(String mechanism, CallbackHandler credentials) throws SaslException {
        try {
            return new ScramSaslClient(ScramMechanism.forMechanismName(mechanism), credentials);
        } catch (NoSuchAlgorithmException e) {
            throw new SaslException("This JVM does not support " + mechanism, e);
        }
    }

    private static Identity known(Step last) {
        Identity identity = last.identity();
        if (identity == null) {
            throw new SaslAuthenticationException("authentication did not complete");
        }
        return identity;
    }
}
