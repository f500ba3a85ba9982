// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.proxy;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Tests a route without the server's credentials. It includes the TLS handshake, because a firewall that filters by server name accepts
 * every TCP connection. Blocks for a few seconds.
 *
 * @param isTunneled whether the client uses CONNECT
 */
public record RouteProbe(String host, int port, boolean isSecure, boolean isTunneled) {
    private static final int TIMEOUT_MS = 3_000;
    private static final int MAX_ADDRESSES = 3;
    private static final int MAX_HEAD_BYTES = 16 << 10;

    /** From worst to best. */
    public enum Reach {
        NONE,
        /** The server or its certificate was rejected, or it rejected the client. The route may not be the cause. */
        REJECTED,
        ACCEPTED
    }

    /** @param cause empty if it was accepted */
    public record Result(Reach reach, String cause) {
        public static final Result ACCEPTED = new Result(Reach.ACCEPTED, "");
    }

    Result test(@Nullable HttpProxy route) {
        try (Socket socket = route == null ? connect(host, port) : connect(route.host(), route.port())) {
            if (route != null) {
                forward(socket, route);
            }
            if (isSecure) {
                SSLSocketFactory factory = (SSLSocketFactory) SSLSocketFactory.getDefault();
                try (SSLSocket tls = (SSLSocket) factory.createSocket(socket, host, port, false)) {
                    tls.startHandshake();
                }
            }
            return Result.ACCEPTED;
        } catch (SSLException e) {
            boolean isCutOff = e.getCause() instanceof IOException;
            return new Result(isCutOff ? Reach.NONE : Reach.REJECTED, "TLS handshake failed: " + e.getMessage());
        } catch (IOException e) {
            return new Result(Reach.NONE, String.valueOf(e.getMessage()));
        }
    }

    private void forward(Socket socket, HttpProxy proxy) throws IOException {
        String target = host + ":" + port;
        String head = (isTunneled ? "CONNECT " + target : "HEAD http://" + target + "/") + " HTTP/1.1\r\nHost: "
                + target + "\r\n";
        if (proxy.user() != null) {
            byte[] user = (proxy.user() + ":" + proxy.password()).getBytes(StandardCharsets.UTF_8);
            head += "Proxy-Authorization: Basic " + Base64.getEncoder().encodeToString(user) + "\r\n";
        }
        socket.getOutputStream().write((head + "\r\n").getBytes(StandardCharsets.UTF_8));
        String status = readHead(socket.getInputStream()).replaceFirst("(?s)^HTTP/\\S+ (\\d{3}).*", "$1");
        // Without a tunnel, other statuses are the server's own, such as 501 for HEAD.
        if (!status.matches(isTunneled ? "2\\d\\d" : "(?!403|407)[234]\\d\\d|501")) {
            throw new IOException(
                    status.matches("\\d{3}") ? "the proxy responded with status " + status : "no HTTP response");
        }
    }

    private static String readHead(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.length() < MAX_HEAD_BYTES && head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            int next = in.read();
            if (next < 0) {
                break;
            }
            head.append((char) next);
        }
        return head.toString();
    }

    private static Socket connect(String host, int port) throws IOException {
        InetAddress[] addresses = InetAddress.getAllByName(host);
        Exception last = null;
        for (int i = 0; i < Math.min(addresses.length, MAX_ADDRESSES); i++) {
            Socket socket = new Socket(Proxy.NO_PROXY);
            try {
                socket.setSoTimeout(TIMEOUT_MS);
                socket.connect(new InetSocketAddress(addresses[i], port), TIMEOUT_MS);
                return socket;
            } catch (IOException | IllegalArgumentException e) {
                socket.close();
                last = e;
            }
        }
        throw new IOException(last == null ? host + " has no address" : last.getMessage(), last);
    }
}
