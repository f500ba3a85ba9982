// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.freshet.tests.kit.Ports;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.utils.Utils;

/** A proxy on loopback that records SASL messages. In front of a plaintext listener, it can play MSK's side of IAM authentication. */
final class SaslFront implements AutoCloseable {
    private static final long SESSION_MS = 3_000;

    final List<String> messages = new CopyOnWriteArrayList<>();
    final int kafkaPort;
    private final boolean playsIam;
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();

    SaslFront(boolean playsIam) throws IOException {
        this.playsIam = playsIam;
        kafkaPort = Ports.free();
        threads.execute(this::serve);
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    private void serve() {
        try (Socket client = server.accept()) {
            threads.execute(this::serve);
            try (Socket kafka = new Socket(InetAddress.getLoopbackAddress(), kafkaPort)) {
                while (!server.isClosed()) {
                    write(client, respond(read(client), kafka));
                }
            }
        } catch (IOException e) {
            // One side has closed its socket.
        }
    }

    private byte[] respond(byte[] request, Socket kafka) throws IOException {
        RequestHeader header = RequestHeader.parse(ByteBuffer.wrap(request));
        if (playsIam && header.apiKey() == ApiKeys.SASL_HANDSHAKE) {
            return encode(header, new SaslHandshakeResponseData().setMechanisms(List.of("AWS_MSK_IAM")));
        }
        if (header.apiKey() == ApiKeys.SASL_AUTHENTICATE) {
            messages.add(new String(request, UTF_8));
            if (playsIam) {
                return encode(
                        header,
                        new SaslAuthenticateResponseData()
                                .setSessionLifetimeMs(SESSION_MS)
                                .setAuthBytes("{\"version\":\"2020_10_22\",\"request-id\":\"1\"}".getBytes(UTF_8)));
            }
        }
        write(kafka, request);
        return read(kafka);
    }

    private static byte[] encode(RequestHeader request, ApiMessage body) {
        var header = request.toResponseHeader();
        return Utils.toArray(RequestUtils.serialize(header.data(), header.headerVersion(), body, request.apiVersion()));
    }

    private static byte[] read(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return frame;
    }

    private static void write(Socket socket, byte[] frame) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(4 + frame.length)
                        .putInt(frame.length)
                        .put(frame)
                        .array());
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdown();
    }
}
