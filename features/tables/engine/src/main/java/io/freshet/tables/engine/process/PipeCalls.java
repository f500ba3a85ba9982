// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.process;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.tables.engine.catalog.CatalogErrors;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Method calls between two processes, in both directions, each as a line of JSON. Both ends are the same program, so the lines have no
 * version. Safe for use by many threads.
 */
public final class PipeCalls {
    private static final Logger LOG = LoggerFactory.getLogger(PipeCalls.class);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** More than the other end calls with: a call may take hours, and others must not wait for it. */
    private static final int THREADS = 512;

    private final String peer;
    private final BufferedReader input;
    private final OutputStream output;
    private final AtomicLong ids = new AtomicLong();
    private final Map<Long, CompletableFuture<JsonNode>> pending = new ConcurrentHashMap<>();
    private volatile boolean hasEnded;

    /** @param peer the other process, as errors name it at the start of a sentence */
    public PipeCalls(String peer, InputStream input, OutputStream output) {
        this.peer = peer;
        this.input = new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8));
        this.output = output;
    }

    /**
     * Returns a proxy for the other process. Calls block until {@link #serve} receives their responses. They fail with the kind and message
     * of the remote error, or with INDETERMINATE if the other process exits.
     */
    public <T> T remote(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> call(method, arguments)));
    }

    /** Whether the other process has closed its end. */
    public boolean hasEnded() {
        return hasEnded;
    }

    /**
     * Dispatches calls to {@code target} until the other process exits.
     *
     * @param type a public interface without overloaded methods
     */
    public <T> void serve(Class<T> type, T target) {
        Map<String, Method> methods =
                Stream.of(type.getMethods()).collect(Collectors.toMap(Method::getName, method -> method));
        ExecutorService threads = Threads.growingPool("freshet-table-call", THREADS);
        try (input) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                JsonNode message = JSON.readTree(line);
                if (message.has("method")) {
                    Method method =
                            requireNonNull(methods.get(message.get("method").asText()));
                    threads.execute(() -> send(handle(message, method, target)));
                } else {
                    Optional.ofNullable(pending.get(message.path("id").asLong()))
                            .ifPresent(call -> call.complete(message));
                }
            }
        } catch (IOException e) {
            LOG.debug("{} can no longer be read from: {}", peer, e.getClass().getName()); // The line may hold secrets.
        } finally {
            hasEnded = true;
            pending.values().forEach(call -> call.completeExceptionally(ended()));
            threads.shutdown();
        }
    }

    private @Nullable Object call(Method method, Object @Nullable [] arguments) {
        long id = ids.incrementAndGet();
        CompletableFuture<JsonNode> responded = new CompletableFuture<>();
        pending.put(id, responded);
        try {
            if (hasEnded) {
                throw ended();
            }
            send(JSON.createObjectNode()
                    .put("id", id)
                    .put("method", method.getName())
                    .set("arguments", JSON.valueToTree(arguments)));
            return result(responded.get(), method);
        } catch (ExecutionException e) {
            throw FreshetException.of(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FreshetException(
                    ErrorKind.INDETERMINATE, peer + " had not responded when the call was interrupted", e);
        } finally {
            pending.remove(id);
        }
    }

    private static @Nullable Object result(JsonNode response, Method method) {
        if (response.has("error")) {
            throw new FreshetException(
                    ErrorKind.valueOf(response.get("error").asText()),
                    response.get("message").asText());
        }
        return JSON.convertValue(response.get("result"), JSON.constructType(method.getGenericReturnType()));
    }

    private static JsonNode handle(JsonNode call, Method method, Object target) {
        ObjectNode response = JSON.createObjectNode().set("id", call.get("id"));
        try {
            Type[] types = method.getGenericParameterTypes();
            Object[] arguments = new Object[types.length];
            Arrays.setAll(
                    arguments, i -> JSON.convertValue(call.get("arguments").get(i), JSON.constructType(types[i])));
            return response.set("result", JSON.valueToTree(method.invoke(target, arguments)));
        } catch (ReflectiveOperationException | RuntimeException e) {
            FreshetException error =
                    CatalogErrors.of(e instanceof InvocationTargetException thrown ? thrown.getTargetException() : e);
            if (error.kind() == ErrorKind.INTERNAL) {
                LOG.warn("The call {} failed", method.getName(), error);
            }
            return response.put("error", error.kind().name()).put("message", error.getMessage());
        }
    }

    private synchronized void send(JsonNode message) {
        try {
            output.write(JSON.writeValueAsBytes(message));
            output.write('\n');
            output.flush();
        } catch (IOException e) {
            LOG.debug("{} has exited; all pending calls will fail when its output closes", peer, e);
        }
    }

    private FreshetException ended() {
        return new FreshetException(ErrorKind.INDETERMINATE, peer + " has exited");
    }
}
