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
final class Crowd implements Misbehaviour {
    private static final int OPENERS = 8;
    /** A TLS record that says it holds a handshake of 512 bytes, and nothing of it. */
    private static final byte[] HALF_A_HELLO = {22, 3, 1, 2, 0};

    private final String name;
    private final ConcurrentLinkedQueue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final AtomicLong rounds = new AtomicLong();
    private boolean isIdle;
    private volatile boolean isOver;

    private Crowd(String name) {
        this.name = name;
    }

    private interface Act {
        void run() throws IOException;
    }

    /** Connections that have logged in and say nothing more; returns when all stand. */
    static Crowd idle(Door door, int count) throws InterruptedException {
        Crowd crowd = new Crowd(count + " idle connections");
        crowd.isIdle = true;
        AtomicInteger left = new AtomicInteger(count);
        CountDownLatch opened = new CountDownLatch(OPENERS);
        crowd.start(OPENERS, () -> {
            if (left.getAndDecrement() > 0) {
                crowd.sockets.add(door.enter());
            } else {
                opened.countDown();
                throw new IOException("all stand");
            }
        });
        opened.await();
        return crowd;
    }

    /** So many at a time begin a handshake, and begin the next when the listener hangs up. */
    static Crowd unfinished(Door door, int count) {
        Crowd crowd = new Crowd(count + " unfinished handshakes");
        crowd.start(count, () -> {
            try (Socket socket = door.knock()) {
                crowd.sockets.add(socket);
                socket.getOutputStream().write(HALF_A_HELLO);
                while (socket.getInputStream().read() >= 0) {
                    // an alert, then the end
                }
                crowd.sockets.remove(socket);
            }
            crowd.rounds.incrementAndGet();
        });
        return crowd;
    }

    /** So many at a time log in with a wrong password, over and over. */
    static Crowd wrongPasswords(Door door, int count) {
        Crowd crowd = new Crowd(count + " logins with a wrong password");
        crowd.start(count, () -> {
            door.tryWrongPassword();
            crowd.rounds.incrementAndGet();
        });
        return crowd;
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
