// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.crowd;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;

/** A SASL_SSL listener with the mechanism PLAIN, seen from outside: much cheaper to knock at than with a whole client. Safe for many threads. */
final class BrokerAccess {
    private static final Pattern AUTHENTICATION = Pattern.compile("username=\"([^\"]*)\" password=\"([^\"]*)\"");
    private static final int TIMEOUT_MS = 60_000;

    private final InetSocketAddress address;
    private final SSLContext trust;
    private final String user;
    private final String password;

    BrokerAccess(String bootstrap, Properties client) throws IOException, GeneralSecurityException {
        String host = bootstrap.substring(0, bootstrap.lastIndexOf(':'));
        this.address = new InetSocketAddress(host, Integer.parseInt(bootstrap.substring(host.length() + 1)));
        this.trust = trusting(Path.of(client.getProperty("ssl.truststore.location")));
        Matcher authentication = AUTHENTICATION.matcher(client.getProperty("sasl.jaas.config"));
        if (!authentication.find()) {
            throw new IllegalArgumentException("sasl.jaas.config names no username and password");
        }
        this.user = authentication.group(1);
        this.password = authentication.group(2);
    }

    private static SSLContext trusting(Path pem) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream file = Files.newInputStream(pem)) {
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(file)) {
                store.setCertificateEntry("trusted" + store.size(), each);
            }
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    /** Opens a connection without sending anything. */
    Socket knock() throws IOException {
        Socket socket = new Socket();
        socket.setSoTimeout(TIMEOUT_MS);
        socket.connect(address, TIMEOUT_MS);
        return socket;
    }

    /** A connection that has logged in. */
    Socket enter() throws IOException {
        Socket socket = secured();
        if (authenticate(socket, password) != Errors.NONE) {
            throw new IOException("The listener refuses " + user);
        }
        return socket;
    }

    /** Tries a wrong password, as a forgotten program does, and waits until the listener hangs up. */
    void tryWrongPassword() throws IOException {
        try (Socket socket = secured()) {
            if (authenticate(socket, password + "-of-last-year") == Errors.NONE) {
                throw new IllegalStateException("The listener lets in who has a wrong password");
            }
        }
    }

    private Socket secured() throws IOException {
        SSLSocket socket = (SSLSocket)
                trust.getSocketFactory().createSocket(knock(), address.getHostString(), address.getPort(), true);
        socket.startHandshake();
        return socket;
    }

    private Errors authenticate(Socket socket, String secret) throws IOException {
        send(
                socket,
                ApiKeys.SASL_HANDSHAKE,
                (short) 1,
                new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism("PLAIN"), (short) 1));
        byte[] token = ("\0" + user + "\0" + secret).getBytes(StandardCharsets.UTF_8);
        ByteBuffer response = send(
                socket,
                ApiKeys.SASL_AUTHENTICATE,
                (short) 1,
                new SaslAuthenticateRequest(new SaslAuthenticateRequestData().setAuthBytes(token), (short) 1));
        return Errors.forCode(
                new SaslAuthenticateResponseData(new ByteBufferAccessor(response), (short) 1).errorCode());
    }

    /** Returns the response body. */
    private static ByteBuffer send(Socket socket, ApiKeys api, short version, AbstractRequest request)
            throws IOException {
        ByteBuffer body = request.serializeWithHeader(new RequestHeader(api, version, "crowd", 1));
        ByteBuffer frame = ByteBuffer.allocate(4 + body.remaining());
        socket.getOutputStream().write(frame.putInt(body.remaining()).put(body).array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] response = new byte[in.readInt()];
        in.readFully(response);
        return ByteBuffer.wrap(response, 4, response.length - 4);
    }
}
