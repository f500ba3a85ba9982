// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.schemas.api.RegistryService;
import io.freshet.schemas.api.SchemaChecks.Rule;
import io.freshet.schemas.api.SchemaSource;
import io.freshet.schemas.formats.client.TestRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RegistryChecksTest implements Clock {
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger requests = new AtomicInteger();
    private final RegistryChecks checks = new RegistryChecks(this);
    private final Rule rule = new Rule(new SchemaSource.BuiltIn(this::respond), "orders-value", false);
    private volatile boolean isDeleted;
    private volatile boolean isDown;

    private RegistryService.Response respond(String target, long timeoutMs) {
        requests.incrementAndGet();
        if (isDown) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "no quorum");
        }
        String versions = isDeleted ? "[]" : "[{\"subject\": \"orders-value\", \"version\": 1}]";
        return new RegistryService.Response(
                200, target.contains("/versions") ? versions : "{\"schema\": \"\\\"int\\\"\"}");
    }

    private @Nullable String problem() {
        return checks.problem(rule, ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 1, 2}));
    }

    @Test
    void aDeletedVersionIsRejectedAfterAWhileAndAnOutageRejectsNothing() {
        await().ignoreExceptions().until(() -> problem() == null);
        isDown = true;
        int before = requests.get();
        await().until(() -> {
            nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
            assertThat(problem()).isNull();
            return requests.get() > before + 2;
        });

        isDeleted = true;
        isDown = false;
        await().ignoreExceptions().until(() -> {
            String problem = problem();
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
            return "Schema 1 is not registered under subject orders-value".equals(problem);
        });
    }

    @Test
    void anUnavailableRegistryIsARetriableError() {
        isDown = true;
        await().untilAsserted(() -> assertThatThrownBy(this::problem)
                .hasMessageContaining("The built-in schema registry is unavailable (no quorum)")
                .isInstanceOfSatisfying(
                        FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.UNAVAILABLE)));
    }

    @Test
    void thePolicyAndTheConsoleNoticeASecondMeaningOfACachedId() throws IOException {
        try (TestRegistry registry = new TestRegistry()) {
            int id = registry.register("t-value", "AVRO", "\"int\"");
            Rule external = new Rule(new SchemaSource.External(registry.url()), "t-value", false);
            SchemaTexts texts = new SchemaTexts(this);
            byte[] value = {0, 0, 0, 0, 1, 2};
            assertThat(texts.read(external.registry(), "t-value", value).json()).isEqualTo("1");
            await().ignoreExceptions().until(() -> checks.problem(external, ByteBuffer.wrap(value)) == null);

            registry.reuseInOtherContext(id, "t-value", "\"string\"");
            nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));

            assertThatThrownBy(() -> texts.read(external.registry(), "t-value", value))
                    .hasMessageContaining("ambiguous");
            await().untilAsserted(() ->
                    assertThat(checks.problem(external, ByteBuffer.wrap(value))).contains("ambiguous"));
        }
    }

    @Override
    public long wallMs() {
        return 0;
    }

    @Override
    public long nanoTime() {
        return nanos.get();
    }
}
