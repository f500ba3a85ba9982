// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.peers;

import io.freshet.broker.api.Permissions;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.protocol.Caller;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;

/** Dispatches each {@link PeerRequest} to the handler of its subject. Thread-safe. */
public final class PeerRequestRouter {
    private final Map<String, Function<PeerRequest, CompletableFuture<Object>>> handlers = new ConcurrentHashMap<>();
    private final Map<String, Command> commands = new ConcurrentHashMap<>();

    private record Command(AclOperation needed, BiFunction<Caller, PeerRequest, CompletableFuture<Object>> handler) {}

    /**
     * @param handler must not block; it may throw {@link RejectedExecutionException} when it is busy
     * @throws IllegalArgumentException if the subject already has a handler
     */
    public void add(String subject, Function<PeerRequest, CompletableFuture<Object>> handler) {
        if (handlers.putIfAbsent(subject, handler) != null) {
            throw new IllegalArgumentException("The subject " + subject + " already has a handler");
        }
    }

    /**
     * Adds a command for operators. Commands and peer requests have separate subjects.
     *
     * @param needed the caller's permission on the cluster
     * @param handler must not block
     */
    public void addCommand(
            String subject, AclOperation needed, BiFunction<Caller, PeerRequest, CompletableFuture<Object>> handler) {
        if (commands.putIfAbsent(subject, new Command(needed, handler)) != null) {
            throw new IllegalArgumentException("The command " + subject + " already has a handler");
        }
    }

    CompletableFuture<Object> run(Caller caller, Permissions permissions, PeerRequest request) {
        Command command = commands.get(String.valueOf(request.about()));
        if (command == null) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "This broker does not support the command '" + request.about()
                            + "'; it is still starting, or runs another version");
        }
        if (!permissions.allowsCluster(caller, command.needed)) {
            throw new FreshetException(
                    ErrorKind.DENIED,
                    caller.principal() + " is not authorized to " + command.needed
                            + " the cluster; use kafka-acls.sh to grant permissions");
        }
        return command.handler.apply(caller, request);
    }

    public CompletableFuture<Object> handle(PeerRequest request) {
        Function<PeerRequest, CompletableFuture<Object>> handler = handlers.get(request.about());
        if (handler == null) {
            return CompletableFuture.failedFuture(new FreshetException(
                    ErrorKind.INVALID,
                    "This broker does not serve requests for '" + request.about()
                            + "'; it is still starting, or runs another version"));
        }
        try {
            return handler.apply(request);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    new FreshetException(ErrorKind.THROTTLED, "Too many concurrent requests to this broker; retry", e));
        }
    }
}
