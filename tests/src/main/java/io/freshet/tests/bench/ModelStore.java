// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.objectstore.ListPrices;
import io.freshet.tests.bench.StoreRequest.Kind;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLServerSocket;

/**
 * Serves a {@link MemoryBucket} on the loopback interface, and responds after the time that {@link StoreLatency} draws. It needs so
 * little CPU that the model, and not the server, determines the latency. Each connection has a thread.
 */
final class ModelStore implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final ServerSocket listener;
    private final StoreLatency latency;
    private final MemoryBucket bucket = new MemoryBucket();
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private final LongAdder walWrites = new LongAdder();
    private final LongAdder walReads = new LongAdder();
    private final LongAdder walWrittenBytes = new LongAdder();
    private final LongAdder walReadBytes = new LongAdder();

    ModelStore(StoreLatency latency) throws IOException {
        this(latency, ServerSocketFactory.getDefault());
    }

    ModelStore(StoreLatency latency, ServerSocketFactory sockets) throws IOException {
        this.listener = sockets.createServerSocket(0, 256, InetAddress.getLoopbackAddress());
        this.latency = latency;
        daemon(this::accept);
    }

    String uri() {
        String scheme = listener instanceof SSLServerSocket ? "https" : "http";
        return "s3://bench?endpoint=" + scheme + "://127.0.0.1:" + listener.getLocalPort()
                + "&region=us-east-1&pathStyle=true";
    }

    /** The price of the requests under {@code wal/} so far. */
    double walDollars(ListPrices prices) {
        return (walWrites.sum() * prices.thousandWrites() + walReads.sum() * prices.thousandReads()) / 1000
                + (walWrittenBytes.sum() * prices.writtenGb() + walReadBytes.sum() * prices.readGb()) / (1 << 30);
    }

    private static void daemon(Runnable task) {
        Thread thread = new Thread(task, "model-store");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                connections.add(client);
                daemon(() -> serve(client));
            }
        } catch (IOException e) {
            // The store was closed.
        }
    }

    private void serve(Socket client) {
        try (client) {
            client.setTcpNoDelay(true);
            InputStream in = new BufferedInputStream(client.getInputStream());
            OutputStream out = new BufferedOutputStream(client.getOutputStream());
            byte[] buffer = new byte[BUFFER_BYTES];
            HttpHead request;
            while ((request = HttpHead.read(in)) != null && !listener.isClosed()) {
                exchange(request, in, out, buffer);
            }
        } catch (IOException e) {
            // One side closed the connection.
        } finally {
            connections.remove(client);
        }
    }

    private void exchange(HttpHead request, InputStream in, OutputStream out, byte[] buffer) throws IOException {
        long beganNanos = System.nanoTime();
        if (request.fields().containsKey("expect")) {
            out.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
            out.flush();
        }
        ByteBuffer body = readBody(request, in, buffer);
        String[] line = request.start().split(" ", 3);
        StoreRequest what = StoreRequest.of(line[0], line[1], new byte[0]);
        MemoryBucket.Response response = bucket.handle(what.kind(), URI.create(line[1]), request.fields(), body);
        ByteBuffer content = what.kind() == Kind.HEAD ? ByteBuffer.allocate(0) : response.body();
        if (what.prefix().equals("wal") && what.kind() != Kind.DELETE) {
            (what.kind() == Kind.GET || what.kind() == Kind.HEAD ? walReads : walWrites).increment();
            walWrittenBytes.add(body.limit());
            walReadBytes.add(content.remaining());
        }
        Map<String, String> fields = new HashMap<>(response.fields());
        fields.put("content-length", Integer.toString(response.body().remaining()));
        double ms = latency.drawMs(what.kind(), Math.max(body.limit(), content.remaining()));
        StoreProxy.holdUntil(beganNanos + (long) (ms * 1e6));
        new HttpHead("HTTP/1.1 " + response.status() + " S3", fields).write(out);
        while (content.hasRemaining()) {
            int count = Math.min(buffer.length, content.remaining());
            content.get(buffer, 0, count);
            out.write(buffer, 0, count);
        }
        out.flush();
    }

    /** Removes the SDK's {@code aws-chunked} encoding, if any. */
    private static ByteBuffer readBody(HttpHead request, InputStream in, byte[] buffer) throws IOException {
        String decodedLength = request.fields().get("x-amz-decoded-content-length");
        ByteBuffer body = ByteBuffer.allocateDirect(
                decodedLength == null ? Math.toIntExact(request.length()) : Integer.parseInt(decodedLength));
        if (decodedLength == null) {
            copy(body.capacity(), in, body, buffer);
            return body.flip();
        }
        int size;
        while ((size = Integer.parseInt(HttpHead.bodyLine(in).split(";", 2)[0], 16)) > 0) {
            copy(size, in, body, buffer);
            HttpHead.bodyLine(in);
        }
        while (!HttpHead.bodyLine(in).isEmpty()) {
            // A trailer.
        }
        return body.flip();
    }

    private static void copy(int bytes, InputStream in, ByteBuffer target, byte[] buffer) throws IOException {
        int end = target.position() + bytes;
        while (target.position() < end) {
            int count = in.read(buffer, 0, Math.min(buffer.length, end - target.position()));
            if (count < 0) {
                throw new EOFException("The connection ended within a body");
            }
            target.put(buffer, 0, count);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket connection : connections) {
            connection.close();
        }
    }
}
