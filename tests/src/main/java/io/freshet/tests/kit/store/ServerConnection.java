// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.store;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.TimeUnit;

/** Forwards requests to an HTTP server on the loopback interface. Used by one thread. */
final class ServerConnection implements Backend.Connection {
    /** Below the idle timeouts of the servers. The client cannot see that a server has closed an idle connection. */
    private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final int port;
    private Socket socket;
    private long usedNanos = System.nanoTime();

    ServerConnection(int port) throws IOException {
        this.port = port;
        this.socket = new Socket("127.0.0.1", port);
    }

    @Override
    public HttpMessage exchange(HttpMessage request, byte[] buffer) throws IOException {
        if (System.nanoTime() - usedNanos > MAX_IDLE_NANOS) {
            socket.close();
            socket = new Socket("127.0.0.1", port);
        }
        socket.setTcpNoDelay(true);
        request.writeTo(new BufferedOutputStream(socket.getOutputStream()), buffer);
        HttpMessage response = HttpMessage.readHead(new BufferedInputStream(socket.getInputStream()));
        usedNanos = System.nanoTime();
        if (request.method().equals("HEAD") || response.status() == 204 || response.status() == 304) {
            return response;
        }
        boolean endsWithConnection = response.header("content-length").isEmpty()
                && response.header("transfer-encoding").isEmpty();
        return endsWithConnection ? response.withBody(response.body().readAllBytes()) : response.withBody();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
