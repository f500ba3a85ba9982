// SPDX-License-Identifier: Apache-2.0
package io.freshet.oracle;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kafka.security.minikdc.MiniKdc;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.test.junit.ClusterTestExtensions;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;

/**
 * Lets Kafka's extension read the annotations of a {@code @ClusterTest}, but gives the test one of our clusters. Kafka declares most
 * tests for brokers with and without a controller in them; clients see no difference, so each runs once.
 */
public final class FreshetClusterTests extends ClusterTestExtensions {
    /** Starts the Kerberos server before any test, whose leak its thread would else seem to be. */
    public FreshetClusterTests() {
        MiniKdc.configuration();
    }

    @Override
    public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(ExtensionContext context) {
        Optional<String> reason = ExcludedTests.reason(context.getRequiredTestClass(), context.getRequiredTestMethod());
        List<TestTemplateInvocationContext> all =
                super.provideTestTemplateInvocationContexts(context).toList();
        boolean hasSeparate = all.stream().anyMatch(one -> !isCombined(one));
        List<TestTemplateInvocationContext> chosen =
                all.stream().filter(one -> !hasSeparate || !isCombined(one)).toList();
        Optional<ExclusionTrial> trial = reason.map(why -> new ExclusionTrial(why, chosen.size()));
        return chosen.stream().map(one -> new Invocation(one.getDisplayName(0), config(one), trial));
    }

    private record Invocation(String name, ClusterConfig config, Optional<ExclusionTrial> trial)
            implements TestTemplateInvocationContext {
        @Override
        public String getDisplayName(int number) {
            return name;
        }

        @Override
        public List<Extension> getAdditionalExtensions() {
            ServerCluster cluster = new ServerCluster(config);
            BeforeEachCallback begin = context -> {
                if (config.isAutoStart()) {
                    start(cluster);
                }
            };
            AfterEachCallback end = context -> cluster.giveBack();
            List<Extension> extensions = new ArrayList<>(List.of(begin, end, new Parameter(cluster)));
            trial.ifPresent(extensions::add);
            return extensions;
        }

        private void start(ServerCluster cluster) {
            try {
                cluster.start();
            } catch (RuntimeException e) {
                throw trial.isPresent() ? trial.get().expected(e) : e;
            }
        }
    }

    /** Tests take their cluster as a parameter, of the method or the constructor. */
    private record Parameter(ClusterInstance cluster) implements ParameterResolver {
        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == ClusterInstance.class;
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return cluster;
        }
    }

    private static boolean isCombined(TestTemplateInvocationContext invocation) {
        return (boolean) read(invocation, "isCombined");
    }

    private static ClusterConfig config(TestTemplateInvocationContext invocation) {
        return (ClusterConfig) read(invocation, "clusterConfig");
    }

    /** What Kafka's extension has made of the annotations it keeps to itself. */
    private static Object read(TestTemplateInvocationContext invocation, String name) {
        try {
            Field field = invocation.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(invocation);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Kafka's " + invocation.getClass() + " has no field " + name, e);
        }
    }
}
