// SPDX-License-Identifier: Apache-2.0
package io.freshet.oracle;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

import org.jspecify.annotations.Nullable;
import org.mockito.invocation.InvocationOnMock;
import org.mockito.stubbing.Answer;

/** Objects of Kafka's server that tests look into, answered from outside our process. All else fails, and names what the test wanted. */
final class Views {
    private Views() {}

    /** What a method returns, by its name; anything if it returns nothing, null if it cannot be said or done from outside. */
    interface Answers {
        @Nullable
        Object of(String method, InvocationOnMock call) throws Throwable;
    }

    static <T> T of(Class<T> type, Answers answers) {
        return mock(type, withSettings().stubOnly().defaultAnswer(call -> {
            String method = call.getMethod().getName();
            Object answer = method.equals("toString") ? type.getSimpleName() : answers.of(method, call);
            if (answer == null) {
                throw new UnsupportedOperationException(
                        "The test looks into the server's process: " + type.getSimpleName() + "." + method);
            }
            return call.getMethod().getReturnType() == void.class ? null : answer;
        }));
    }

    /** One that answers a single method. */
    static <T> T of(Class<T> type, String only, Answer<?> answer) {
        return of(type, (method, call) -> method.equals(only) ? answer.answer(call) : null);
    }
}
