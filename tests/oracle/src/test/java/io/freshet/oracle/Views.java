// SPDX-License-Identifier: Apache-2.0
package io.freshet.oracle;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

import org.jspecify.annotations.Nullable;
import org.mockito.invocation.InvocationOnMock;
import org.mockito.stubbing.Answer;

/**
 * Stubs for the Kafka server objects that tests inspect, served from outside the Freshet process. Any other call fails with a message that
 * identifies it.
 */
final class Views {
    private Views() {}

    /** Provides a method's result by method name: any value for a void method, or null if it cannot be implemented externally. */
    interface Responses {
        @Nullable
        Object of(String method, InvocationOnMock call) throws Throwable;
    }

    static <T> T of(Class<T> type, Responses responses) {
        return mock(type, withSettings().stubOnly().defaultAnswer(call -> {
            String method = call.getMethod().getName();
            Object response = method.equals("toString") ? type.getSimpleName() : responses.of(method, call);
            if (response == null) {
                throw new UnsupportedOperationException(
                        "The test looks into the server's process: " + type.getSimpleName() + "." + method);
            }
            return call.getMethod().getReturnType() == void.class ? null : response;
        }));
    }

    /** A stub that implements a single method. */
    static <T> T of(Class<T> type, String only, Answer<?> response) {
        return of(type, (method, call) -> method.equals(only) ? response.answer(call) : null);
    }
}
