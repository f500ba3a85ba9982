// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.topic;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.RequestCompletionHandler;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * Passes a consumer's Fetch responses through a {@link FetchGuard} before the consumer parses their records. Kafka has no public hook at
 * that point, so this class wraps the network client of the classic consumer by reflection.
 */
record FetchHook(KafkaClient client, FetchGuard guard) implements InvocationHandler {
    /** Call it before the consumer's first request. */
    static void install(KafkaConsumer<?, ?> consumer, FetchGuard guard) {
        try {
            Object delegate = field(consumer, "delegate").get(consumer);
            Object network = field(delegate, "client").get(delegate);
            Field client = field(network, "client");
            client.set(
                    network,
                    Proxy.newProxyInstance(
                            KafkaClient.class.getClassLoader(),
                            new Class<?>[] {KafkaClient.class},
                            new FetchHook((KafkaClient) client.get(network), guard)));
        } catch (ReflectiveOperationException e) {
            throw new FreshetException(
                    ErrorKind.INTERNAL,
                    "This version of kafka-clients is not supported; use the one that is distributed with Freshet",
                    e);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        // Not before it is sent: the consumer casts the handlers of its unsent requests to its own class.
        if (arguments != null && arguments[0] instanceof ClientRequest request && request.callback() != null) {
            arguments[0] = client.newClientRequest(
                    request.destination(),
                    request.requestBuilder(),
                    request.createdTimeMs(),
                    request.expectResponse(),
                    request.requestTimeoutMs(),
                    guarded(request.callback()));
        }
        try {
            return method.invoke(client, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private RequestCompletionHandler guarded(RequestCompletionHandler handler) {
        return response -> {
            try {
                if (response.responseBody() instanceof FetchResponse fetched) {
                    guard.bound(fetched.data());
                }
            } finally {
                handler.onComplete(response);
            }
        };
    }
}
