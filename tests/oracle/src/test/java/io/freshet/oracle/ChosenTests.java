// SPDX-License-Identifier: Apache-2.0
package io.freshet.oracle;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.List;
import kafka.server.QuorumTestHarness;
import org.apache.kafka.common.test.api.ClusterTemplate;
import org.apache.kafka.common.test.api.ClusterTest;
import org.apache.kafka.common.test.api.ClusterTests;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Leaves out what is excluded, and the other tests of Kafka's test jars: units, and tests that start Kafka's own brokers. Those
 * that get them from {@link QuorumTestHarness} find ours.
 */
public final class ChosenTests implements PostDiscoveryFilter {
    /** Kafka's classes cannot carry our tags, so their subject is matched here. */
    private static final String SUBJECT = "kafka";

    private static final List<Class<? extends Annotation>> KINDS =
            List.of(ClusterTest.class, ClusterTests.class, ClusterTemplate.class);

    @Override
    public FilterResult apply(TestDescriptor test) {
        if (!List.of(System.getProperty("subject", SUBJECT).split(",")).contains(SUBJECT)) {
            return FilterResult.excluded("-Dsubject does not include " + SUBJECT);
        }
        return FilterResult.includedIf(test.getSource()
                .filter(MethodSource.class::isInstance)
                .map(MethodSource.class::cast)
                .map(source -> isChosen(source.getJavaClass(), source.getJavaMethod()))
                .orElse(true));
    }

    private static boolean isChosen(Class<?> type, Method method) {
        boolean isExcluded = ExcludedTests.reason(type, method).isPresent();
        if (KINDS.stream().anyMatch(method::isAnnotationPresent)) {
            return !isExcluded || ExcludedTests.areTried();
        }
        return !isExcluded && QuorumTestHarness.class.isAssignableFrom(type);
    }
}
