// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * A proxy for one plaintext Kafka broker on the loopback interface. It replaces the broker's address in responses with its own, and can
 * delay the requests for last stable offsets, which every switch and return makes while it holds writes. Thread-safe.
 */
final class InterceptingProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final String host;
    private final int port;
    private volatile Runnable interceptor = () -> {};

    InterceptingProxy(String broker) throws IOException {
        host = broker.substring(0, broker.lastIndexOf(':'));
        port = Integer.parseInt(broker.substring(host.length() + 1));
        start(this::accept);
    }

    String bootstrap() {
        return host + ":" + listener.getLocalPort();
    }

    /** Each request for last stable offsets waits until {@code action} has returned. */
    void beforeStableOffsets(Runnable action) {
        interceptor = action;
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                sockets.add(client);
                Socket broker = new Socket(host, port);
                sockets.add(broker);
                start(() -> relay(client, broker, this::intercept));
                start(() -> relay(broker, client, this::replaceAddress));
            } catch (IOException e) {
                // The proxy or the broker has stopped.
            }
        }
    }

    private void relay(Socket from, Socket to, Consumer<byte[]> inspect) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            DataInputStream input = new DataInputStream(from.getInputStream());
            while (true) {
                byte[] message = new byte[input.readInt()];
                input.readFully(message);
                inspect.accept(message);
                to.getOutputStream()
                        .write(ByteBuffer.allocate(Integer.BYTES + message.length)
                                .putInt(message.length)
                                .put(message)
                                .array());
            }
        } catch (IOException e) {
            sockets.remove(from); // One side has closed the connection.
        }
    }

    private void intercept(byte[] request) {
        ByteBuffer bytes = ByteBuffer.wrap(request);
        RequestHeader header = RequestHeader.parse(bytes);
        if (header.apiKey() == ApiKeys.LIST_OFFSETS
                && ListOffsetsRequest.parse(new ByteBufferAccessor(bytes), header.apiVersion())
                                .isolationLevel()
                        == IsolationLevel.READ_COMMITTED) {
            interceptor.run();
        }
    }

    /** In every response that has an address, the port directly follows the host. */
    private void replaceAddress(byte[] response) {
        byte[] address = ByteBuffer.allocate(host.length() + Integer.BYTES)
                .put(host.getBytes(StandardCharsets.US_ASCII))
                .putInt(port)
                .array();
        for (int i = 0; i + address.length <= response.length; i++) {
            if (Arrays.equals(response, i, i + address.length, address, 0, address.length)) {
                ByteBuffer.wrap(response).putInt(i + host.length(), listener.getLocalPort());
            }
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "intercepting-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
