// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.registry.RegistryStore;
import io.freshet.common.runtime.Clock;
import io.freshet.schemas.api.RegistryCaller;
import io.freshet.schemas.api.RegistryHost;
import io.freshet.schemas.api.RegistryService;
import io.freshet.schemas.api.SchemaUsers;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;

/** Two brokers on one store, with the real formats. */
abstract class RegistryFixture {
    static final String A = "{'name':'a','type':'int'}";
    static final String OPTIONAL_B = "{'name':'b','type':'int','default':0}";
    static final String REQUIRED_B = "{'name':'b','type':'int'}";

    final MemoryStore store = new MemoryStore();
    final MemoryStore.Node node = store.new Node();
    final Tables tables = new Tables();
    final AtomicLong nanos = new AtomicLong();
    private final List<RegistryService> services = new ArrayList<>();
    final Client client = open(new BuiltInEngine().open(host(node)));
    final Client other = open(new BuiltInEngine().open(host(store.new Node())));

    static final class Tables implements SchemaUsers {
        volatile Function<String, Optional<String>> objection = subject -> Optional.empty();
        volatile Map<String, String> references = Map.of();

        @Override
        public Optional<String> rejection(String subject, String type, String text, Map<String, String> references) {
            this.references = references;
            return objection.apply(subject);
        }

        @Override
        public Optional<String> need(String subject) {
            return objection.apply(subject);
        }
    }

    final RegistryHost host(RegistryStore on) {
        Clock clock = new Clock() {
            @Override
            public long wallMs() {
                return 1_000;
            }

            @Override
            public long nanoTime() {
                return nanos.get();
            }
        };
        return new RegistryHost(on, tables, clock, new SimpleMeterRegistry());
    }

    final Client open(RegistryService service) {
        services.add(service);
        return new Client(service, RegistryCaller.BROKER);
    }

    static String record(String name, String... fields) {
        return "{'type':'record','name':'" + name + "','fields':[" + String.join(",", fields) + "]}";
    }

    /** A record with a field of another one. */
    static String holder(String name, String type) {
        return record(name, "{'name':'inner','type':'" + type + "'}");
    }

    static String reference(String name, String subject, int version) {
        return "'references':[{'name':'" + name + "','subject':'" + subject + "','version':" + version + "}]";
    }

    @AfterEach
    void closeServices() {
        services.forEach(RegistryService::close);
        assertThat(store.openViews).hasValue(0);
    }
}
