// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.crowd;

import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Clients that all do the same wrong thing until they are closed. */
final class NoisyNeighbors implements Misbehavior {
    private static final int OPENERS = 8;
    /** The header of a TLS record that declares a 512-byte handshake, without the payload. */
    private static final byte[] HALF_A_HELLO = {22, 3, 1, 2, 0};

    private final String name;
    private final ConcurrentLinkedQueue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final AtomicLong rounds = new AtomicLong();
    private boolean isIdle;
    private volatile boolean isOver;

    private NoisyNeighbors(String name) {
        this.name = name;
    }

    private interface Act {
        void run() throws IOException;
    }

    /** Opens connections that authenticate and then stay idle. Returns when all are established. */
    static NoisyNeighbors idle(BrokerAccess access, int count) throws InterruptedException {
        NoisyNeighbors neighbors = new NoisyNeighbors(count + " idle connections");
        neighbors.isIdle = true;
        AtomicInteger left = new AtomicInteger(count);
        CountDownLatch opened = new CountDownLatch(OPENERS);
        neighbors.start(OPENERS, () -> {
            if (left.getAndDecrement() > 0) {
                neighbors.sockets.add(access.enter());
            } else {
                opened.countDown();
                throw new IOException("all stand");
            }
        });
        opened.await();
        return neighbors;
    }

    /** So many at a time begin a handshake, and begin the next when the listener hangs up. */
    static NoisyNeighbors unfinished(BrokerAccess access, int count) {
        NoisyNeighbors neighbors = new NoisyNeighbors(count + " unfinished handshakes");
        neighbors.start(count, () -> {
            try (Socket socket = access.knock()) {
                neighbors.sockets.add(socket);
                socket.getOutputStream().write(HALF_A_HELLO);
                while (socket.getInputStream().read() >= 0) {
                    // an alert, then the end
                }
                neighbors.sockets.remove(socket);
            }
            neighbors.rounds.incrementAndGet();
        });
        return neighbors;
    }

    /** So many at a time log in with a wrong password, over and over. */
    static NoisyNeighbors wrongPasswords(BrokerAccess access, int count) {
        NoisyNeighbors neighbors = new NoisyNeighbors(count + " logins with a wrong password");
        neighbors.start(count, () -> {
            access.tryWrongPassword();
            neighbors.rounds.incrementAndGet();
        });
        return neighbors;
    }

    /** Each thread repeats {@code act} until it fails or all is over. */
    private void start(int threads, Act act) {
        List<Thread> all = IntStream.range(0, threads)
                .mapToObj(i -> new Thread(() -> repeat(act), name + " " + i))
                .toList();
        all.forEach(thread -> {
            thread.setDaemon(true);
            thread.start();
        });
    }

    private void repeat(Act act) {
        try {
            while (!isOver) {
                act.run();
            }
        } catch (IOException e) {
            // closed, or done
        }
    }

    @Override
    public String outcome() throws IOException {
        return isIdle ? standing() + " still stand" : rounds + " were turned away";
    }

    /** Connections that the server has not closed. */
    private long standing() throws IOException {
        long standing = 0;
        for (Socket socket : sockets) {
            socket.setSoTimeout(1);
            try {
                standing += socket.getInputStream().read() >= 0 ? 1 : 0;
            } catch (java.net.SocketTimeoutException e) {
                standing++;
            }
        }
        return standing;
    }

    @Override
    public void close() throws IOException {
        isOver = true;
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
