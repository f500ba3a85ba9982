// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A proxy for an S3 server that forwards and counts each request, and delays its response to the latency sampled from {@link StoreLatency}.
 * It uses one thread per connection, so a slow response delays only later ones on the same connection, as in HTTP. {@code GET /-/counts}
 * returns the counters, {@code /-/reset} resets them, and {@code /-/reads} lists the latest reads of data objects.
 */
public final class StoreProxy implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final ServerSocket listener;
    private final int upstreamPort;
    private final StoreLatency latency;
    private final StoreCounters counters = new StoreCounters();

    private StoreProxy(ServerSocket listener, int upstreamPort, StoreLatency latency) {
        this.listener = listener;
        this.upstreamPort = upstreamPort;
        this.latency = latency;
    }

    /**
     * Starts on a free port of the loopback interface.
     *
     * @param latencySeed 0 for no latency, else the seed of its draws
     */
    public static StoreProxy start(int upstreamPort, long latencySeed) throws IOException {
        ServerSocket listener = new ServerSocket(0, 256, InetAddress.getLoopbackAddress());
        StoreLatency latency = latencySeed == 0 ? StoreLatency.none() : StoreLatency.likeS3(latencySeed);
        StoreProxy proxy = new StoreProxy(listener, upstreamPort, latency);
        daemon(proxy::accept);
        return proxy;
    }

    public int port() {
        return listener.getLocalPort();
    }

    private static void daemon(Runnable task) {
        Thread thread = new Thread(task, "store-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                client.setTcpNoDelay(true);
                daemon(() -> serve(client));
            } catch (IOException e) {
                return;
            }
        }
    }

    private void serve(Socket client) {
        try (client;
                Socket server = new Socket()) {
            server.setTcpNoDelay(true);
            server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), upstreamPort));
            Link link = new Link(
                    new BufferedInputStream(client.getInputStream(), BUFFER_BYTES),
                    new BufferedOutputStream(client.getOutputStream(), BUFFER_BYTES),
                    new BufferedInputStream(server.getInputStream(), BUFFER_BYTES),
                    new BufferedOutputStream(server.getOutputStream(), BUFFER_BYTES));
            while (exchange(link)) {
                // the next request of the connection
            }
        } catch (IOException e) {
            // either side hung up: the other one sees it
        }
    }

    /** Both directions of both connections. */
    private record Link(InputStream fromClient, OutputStream toClient, InputStream fromServer, OutputStream toServer) {}

    private boolean exchange(Link link) throws IOException {
        HttpHead request = HttpHead.read(link.fromClient);
        if (request == null) {
            return false;
        }
        long beganNanos = System.nanoTime();
        String[] line = request.start().split(" ");
        if (line[1].startsWith("/-/")) {
            control(line[1], link.toClient);
            return true;
        }
        if (request.fields().remove("expect") != null) {
            link.toClient.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
            link.toClient.flush();
        }
        request.write(link.toServer);
        ByteArrayOutputStream seen = new ByteArrayOutputStream();
        long sentBytes = copyBody(request, link.fromClient, link.toServer, line[0].equals("POST") ? seen : null);
        link.toServer.flush();
        StoreRequest what = StoreRequest.of(line[0], line[1], seen.toByteArray());

        HttpHead response = HttpHead.require(link.fromServer);
        while (response.start().startsWith("HTTP/1.1 100")) {
            response = HttpHead.require(link.fromServer);
        }
        boolean hasBody = !line[0].equals("HEAD") && !response.start().matches("HTTP/1.1 (204|304).*");
        long bytes = Math.max(sentBytes, hasBody ? response.length() : 0);
        holdUntil(beganNanos + (long) (latency.drawMs(what.kind(), bytes) * 1e6));
        boolean isRejected = !response.start().matches("HTTP/1.1 (2\\d\\d|404).*");
        counters.add(what, bytes, System.nanoTime() - beganNanos, isRejected);
        response.write(link.toClient);
        if (hasBody) {
            copyBody(response, link.fromServer, link.toClient, null);
        }
        link.toClient.flush();
        return !"close".equalsIgnoreCase(response.fields().get("connection"));
    }

    static void holdUntil(long dueNanos) {
        long left;
        while ((left = dueNanos - System.nanoTime()) > 0) {
            LockSupport.parkNanos(left);
        }
    }

    private void control(String path, OutputStream out) throws IOException {
        byte[] text = (path.equals("/-/reads") ? counters.recentReadsText() : counters.text())
                .getBytes(StandardCharsets.UTF_8);
        if (path.equals("/-/reset")) {
            counters.reset();
        }
        out.write(("HTTP/1.1 200 OK\r\nContent-Length: " + text.length + "\r\n\r\n")
                .getBytes(StandardCharsets.ISO_8859_1));
        out.write(text);
        out.flush();
    }

    /** Returns the number of bytes; also writes them to {@code copy} unless that is null. */
    private static long copyBody(HttpHead head, InputStream from, OutputStream to, @Nullable OutputStream copy)
            throws IOException {
        if (head.isChunked()) {
            long bytes = 0;
            while (true) {
                String size = HttpHead.bodyLine(from);
                to.write((size + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
                long chunk = Long.parseLong(size.split(";", 2)[0].strip(), 16);
                copy(chunk, from, to, copy);
                if (chunk > 0) {
                    HttpHead.line(from);
                    to.write("\r\n".getBytes(StandardCharsets.ISO_8859_1));
                    bytes += chunk;
                    continue;
                }
                String trailer;
                do {
                    trailer = HttpHead.bodyLine(from);
                    to.write((trailer + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
                } while (!trailer.isEmpty());
                return bytes;
            }
        }
        copy(head.length(), from, to, copy);
        return head.length();
    }

    private static void copy(long bytes, InputStream from, OutputStream to, @Nullable OutputStream copy)
            throws IOException {
        byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, Math.max(1, bytes))];
        long left = bytes;
        while (left > 0) {
            int read = from.read(buffer, 0, (int) Math.min(buffer.length, left));
            if (read < 0) {
                throw new EOFException("The connection ended " + left + " bytes before the body did");
            }
            to.write(buffer, 0, read);
            if (copy != null) {
                copy.write(buffer, 0, read);
            }
            left -= read;
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
