// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.stream.IntStream;

/**
 * Ports for servers that must know theirs in advance, or keep it across a restart. They are below the ephemeral range, because an outgoing
 * connection could otherwise take one before the server does. Each JVM claims its own range by listening on the range's first port.
 */
public final class Ports {
    private static final int FIRST = 10_000;
    private static final int END = 15_000;
    private static final int RANGE = 500;
    private static final int BLOCK = 10;
    private static final ServerSocket CLAIM = claimRange();
    private static int next;

    private Ports() {}

    /** Returns the first of ten consecutive free ports. */
    public static synchronized int free() {
        for (int tried = 0; tried < RANGE; tried += BLOCK) {
            next = (next + BLOCK) % RANGE;
            int first = CLAIM.getLocalPort() + next;
            if (IntStream.range(first, first + BLOCK).allMatch(Ports::isFree)) {
                return first;
            }
        }
        throw new IllegalStateException("The " + RANGE + " ports from " + CLAIM.getLocalPort() + " are in use");
    }

    private static ServerSocket claimRange() {
        for (int port = FIRST; ; port += RANGE) {
            try {
                return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
            } catch (IOException e) {
                if (port + RANGE == END) {
                    throw new UncheckedIOException("All port ranges are claimed; run fewer tests at a time", e);
                }
            }
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }
}
