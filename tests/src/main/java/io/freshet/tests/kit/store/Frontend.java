// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.store;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.utils.Utils;

/** The listener of a {@link Store}, which applies faults and latency and counts requests. Uses one thread per connection. */
final class Frontend {
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int[] STRAY_STATUSES = {400, 499, 307, 502, 408, 403, 404, 401};

    final StoreCounters counters = new StoreCounters();
    final LongAdder faulted = new LongAdder();
    volatile StoreLatency latency = StoreLatency.none();
    volatile CompletableFuture<Boolean> resumed = CompletableFuture.completedFuture(true);

    volatile int strayInterval;
    volatile String silentAddress = "";

    private final AtomicLong received = new AtomicLong();
    private final Backend backend;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final Set<Socket> hanging = ConcurrentHashMap.newKeySet();
    private volatile Fault fault = Fault.NONE;

    Frontend(Backend backend) {
        this.backend = backend;
    }

    /** Serves clients. Closing the result releases the port and closes all connections. */
    Closeable listen(ServerSocket listener) {
        CompletableFuture<Void> accepting = CompletableFuture.runAsync(() -> accept(listener), Frontend::daemon);
        return () -> {
            listener.close();
            accepting.join();
            open.forEach(Frontend::reset);
        };
    }

    void inject(Fault next) {
        fault = next;
        if (next == Fault.GONE) {
            faulted.add(open.size());
            open.forEach(Frontend::reset);
        } else if (next != Fault.HANGS) {
            hanging.forEach(client -> Utils.closeQuietly(client, "hanging connection"));
        }
    }

    private static void reset(Socket socket) {
        try (socket) {
            socket.setSoLinger(true, 0);
        } catch (IOException e) {
            // The socket is already closed.
        }
    }

    private static void daemon(Runnable task) {
        Thread thread = new Thread(task, "test-store");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept(ServerSocket listener) {
        try {
            while (true) {
                Socket client = listener.accept();
                if (fault == Fault.GONE) {
                    faulted.increment();
                    reset(client);
                } else {
                    open.add(client);
                    daemon(() -> serve(client));
                }
            }
        } catch (IOException e) {
            // The listener was closed.
        }
    }

    private void serve(Socket client) {
        try (client;
                Backend.Connection server = backend.connect()) {
            client.setTcpNoDelay(true);
            InputStream in = new BufferedInputStream(client.getInputStream());
            OutputStream out = new BufferedOutputStream(client.getOutputStream());
            byte[] buffer = new byte[HttpMessage.BUFFER_BYTES];
            while (!client.isClosed()) {
                HttpMessage head = HttpMessage.readHead(in);
                // A read that was blocked when its socket was closed can still return data that arrived later.
                if (!client.isClosed()) {
                    exchange(client, head, out, server, buffer);
                }
            }
        } catch (IOException e) {
            // One side closed its connection.
        } finally {
            open.remove(client);
        }
    }

    private void exchange(Socket client, HttpMessage head, OutputStream out, Backend.Connection server, byte[] buffer)
            throws IOException {
        resumed.join();
        long beganNanos = System.nanoTime();
        if (client.getLocalAddress().getHostAddress().equals(silentAddress)) {
            faulted.increment();
            try (client) {
                client.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
            return;
        }
        if (head.removeHeader("expect")) {
            out.write(HttpMessage.encode("HTTP/1.1 100 Continue\r\n\r\n"));
            out.flush();
        }
        Fault applied = faultFor(head);
        if (applied == Fault.HANGS || applied == Fault.GONE) {
            discard(client);
            return;
        }
        HttpMessage request = head.withBody();
        if (sendsStrayStatus(request, out)) {
            return;
        }
        byte[] deletedKeys = {};
        if (head.target().contains("?delete")) {
            deletedKeys = request.body().readNBytes((int) request.length());
            request = request.withBody(deletedKeys).withLength(request.length());
        }
        HttpMessage response = switch (applied) {
            case SLOW_DOWN -> reject(request, 503, "SlowDown");
            case DENIED -> reject(request, 403, "AccessDenied");
            case BUCKET_GONE -> reject(request, 404, "NoSuchBucket");
            case BUCKET_FULL -> reject(request, 507, "QuotaExceeded");
            default -> server.exchange(request, buffer);
        };
        long length = head.method().equals("HEAD") ? 0 : response.length();
        StoreRequest what = StoreRequest.of(head.method(), head.target(), deletedKeys);
        sleepUntil(beganNanos + (long) (1e6 * latency.drawMs(what.kind(), Math.max(request.decodedLength(), length))));
        if (applied == Fault.SLOW) {
            sleepUntil(System.nanoTime() + SLOW_NANOS);
        }
        resumed.join();
        boolean isBroken = applied == Fault.ANSWER_LOST || applied == Fault.BODY_CUT;
        if (isBroken) {
            length = applied == Fault.BODY_CUT ? length / 2 : 0;
        }
        counters.add(what, request.decodedLength(), length, beganNanos, response.status());
        if (!isBroken || length > 0) {
            response.withLength(length).writeTo(out, buffer);
        }
        if (isBroken || response.header("connection").equalsIgnoreCase("close")) {
            client.close();
        }
    }

    /** Responds like a gateway, without an error document of S3. */
    private boolean sendsStrayStatus(HttpMessage request, OutputStream out) throws IOException {
        int interval = strayInterval;
        long number = received.incrementAndGet();
        if (interval == 0 || number % interval != 0) {
            return false;
        }
        int status = STRAY_STATUSES[(int) (number / interval % STRAY_STATUSES.length)];
        if (status == 404 && request.method().equals("HEAD")) {
            return false; // indistinguishable from a missing object
        }
        faulted.increment();
        request.body().skipNBytes(request.length());
        out.write(HttpMessage.encode("HTTP/1.1 " + status + " Stray\r\nContent-Length: 0\r\n\r\n"));
        out.flush();
        return true;
    }

    private Fault faultFor(HttpMessage request) {
        Fault current = fault;
        if (current == Fault.NONE
                || (current == Fault.BUCKET_FULL && !request.method().matches("PUT|POST"))) {
            return Fault.NONE;
        }
        faulted.increment();
        return current;
    }

    /** Blocks in a read, so that a request uses no CPU while it hangs, and no thread after its client has timed out. */
    private void discard(Socket client) throws IOException {
        hanging.add(client);
        try (client) {
            if (fault == Fault.HANGS) {
                client.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
        } finally {
            hanging.remove(client);
        }
    }

    private static HttpMessage reject(HttpMessage request, int status, String code) throws IOException {
        request.body().skipNBytes(request.length());
        return HttpMessage.error(status, code);
    }

    private static void sleepUntil(long dueNanos) {
        while (dueNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
    }
}
