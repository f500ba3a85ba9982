// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the node at an address whether it is the expected one, with an ApiVersions request (KIP-1242), which needs no authentication. */
final class IdentityProbe {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityProbe.class);
    private static final int TIMEOUT_MS = 2_000;
    private static final short VERSION = 5;
    private static final int CORRELATION_ID = 1;
    private static final String NAME = "freshet-address-check";

    private IdentityProbe() {}

    /** Blocks. Returns false if no node responds. */
    static boolean reachesAnotherNode(Endpoint address, String clusterId, int nodeId) {
        ApiVersionsRequestData data = new ApiVersionsRequestData()
                .setClientSoftwareName(NAME)
                .setClientSoftwareVersion("1")
                .setClusterId(clusterId)
                .setNodeId(nodeId);
        ByteBuffer request = new ApiVersionsRequest(data, VERSION)
                .serializeWithHeader(new RequestHeader(ApiKeys.API_VERSIONS, VERSION, NAME, CORRELATION_ID));
        try (Socket plain = new Socket(Proxy.NO_PROXY)) {
            plain.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MS);
            plain.setSoTimeout(TIMEOUT_MS);
            try (Socket socket = secured(plain, address)) {
                socket.getOutputStream()
                        .write(ByteBuffer.allocate(Integer.BYTES + request.remaining())
                                .putInt(request.remaining())
                                .put(request)
                                .array());
                DataInputStream response = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
                // UNSUPPORTED_VERSION proves nothing, because a proxy in front of this broker may return it.
                return response.readInt() > 0
                        && response.readInt() == CORRELATION_ID
                        && response.readShort() == Errors.REBOOTSTRAP_REQUIRED.code();
            }
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            LOG.debug("Cannot check the advertised address {}", address, e);
            return false;
        }
    }

    private static Socket secured(Socket plain, Endpoint address) throws IOException, GeneralSecurityException {
        if (address.securityProtocol() != SecurityProtocol.SSL
                && address.securityProtocol() != SecurityProtocol.SASL_SSL) {
            return plain;
        }
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[] {new AnyServer()}, null);
        return tls.getSocketFactory().createSocket(plain, address.host(), address.port(), true);
    }

    /** The wrong node has the wrong certificate. The probe sends no credentials, and its result is only reported. */
    private static final class AnyServer implements X509TrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("The probe accepts no clients");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
