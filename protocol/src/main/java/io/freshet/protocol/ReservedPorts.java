// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Reserves ports that a server must know long before it can serve. Nothing listens on them, so connections are refused immediately and
 * clients retry, as with a broker that is down. If connections were accepted but got no response, clients that probe the broker version
 * would assume a very old one. Used by one thread.
 */
public final class ReservedPorts implements AutoCloseable {
    private final List<Listener> listeners = new ArrayList<>();
    private final List<Socket> sockets = new ArrayList<>();

    private ReservedPorts() {}

    /** Binds the address of each listener. Throws FreshetException UNAVAILABLE if one cannot be had; then none is kept. */
    public static ReservedPorts of(List<Listener> listeners) {
        ReservedPorts reserved = new ReservedPorts();
        try {
            listeners.forEach(reserved::reserve);
        } catch (RuntimeException e) {
            reserved.close();
            throw e;
        }
        return reserved;
    }

    private void reserve(Listener listener) {
        Socket socket = new Socket();
        sockets.add(socket);
        try {
            // As the server does later: connections of an earlier process that are not quite over do no harm.
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(listener.host(), listener.port()));
        } catch (IOException e) {
            throw cannotBind(listener, e);
        }
        listeners.add(listener.withPort(socket.getLocalPort()));
    }

    /** The port of each listener, by its name. */
    public Map<String, Integer> byListener() {
        Map<String, Integer> ports = new LinkedHashMap<>();
        listeners.forEach(listener -> ports.put(listener.name(), listener.port()));
        return ports;
    }

    /** Releases the remaining ports, and returns what the server has to listen on, which it should do at once. */
    public List<Listener> release() {
        return release(listener -> true);
    }

    /** The same for some of the listeners. */
    public List<Listener> release(Predicate<Listener> isWanted) {
        List<Listener> released = new ArrayList<>();
        for (int i = 0; i < listeners.size(); i++) {
            if (!sockets.get(i).isClosed() && isWanted.test(listeners.get(i))) {
                close(sockets.get(i));
                released.add(listeners.get(i));
            }
        }
        return released;
    }

    @Override
    public void close() {
        sockets.forEach(ReservedPorts::close);
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "Failed to release port " + socket.getLocalPort() + ": " + e, e);
        }
    }

    /** The error reported to the operator when an address cannot be bound. */
    public static FreshetException cannotBind(Listener listener, Throwable cause) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                "Listener " + listener.name() + " cannot bind " + listener.host() + ":" + listener.port() + " ("
                        + cause.getMessage() + "); free the port or change listeners",
                cause);
    }
}
