// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit;

import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test on {@link Incidents} that it does not {@linkplain Expects expect}. JUnit applies it to every test that has the kit on its
 * class path. Unit tests and simulations exercise error paths directly, so this JVM's log counts only in integration and system tests.
 */
public final class IncidentCheck implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    /** The servers of the ecosystem tests are all in other processes, and their JVMs may lack Netty and Log4j. */
    private static final boolean HAS_PRODUCT = ClassLoader.getSystemResource("io/freshet/common") != null;

    @Override
    public void beforeAll(ExtensionContext context) {
        if (HAS_PRODUCT) {
            // A simulated kill abandons the buffers of its process. Simulations have their own JVMs.
            if (!context.getTags().contains("simulated")) {
                BufferLeaks.install();
            }
            if (context.getRequiredTestClass().getName().matches(".*[IS]T")) {
                context.getStore(ExtensionContext.Namespace.GLOBAL).put(LoggedErrors.class, LoggedErrors.watch());
            }
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        FaultErrors.end();
        Incidents.requireOnly(expected(context).toArray(String[]::new));
    }

    @Override
    public void afterAll(ExtensionContext context) {
        Leftovers.stopAll();
        if (HAS_PRODUCT) {
            BufferLeaks.detect();
        }
        afterEach(context);
    }

    private static Stream<String> expected(ExtensionContext context) {
        return Stream.concat(
                context.getElement().map(element -> element.getAnnotation(Expects.class)).stream()
                        .flatMap(expects -> Stream.of(expects.value())),
                context.getParent().stream().flatMap(IncidentCheck::expected));
    }
}
