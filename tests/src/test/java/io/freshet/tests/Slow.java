// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * The subjects of the slow tier. A test with one of these annotations runs only with {@code -Pslow}, or when {@code -Dsubject} includes its
 * subject. A test can have several subjects.
 */
public final class Slow {
    static final String TAG = "slow";

    private Slow() {}

    /** Failover, quorum, reassignment and fault injection. */
    @Tag(TAG)
    @Tag("cluster")
    @Retention(RetentionPolicy.RUNTIME)
    @Target({ElementType.TYPE, ElementType.METHOD})
    public @interface Cluster {}

    /** WALs, caches, retention, log compaction and the storage tools. */
    @Tag(TAG)
    @Tag("storage")
    @Retention(RetentionPolicy.RUNTIME)
    @Target({ElementType.TYPE, ElementType.METHOD})
    public @interface Storage {}

    /** Iceberg tables. */
    @Tag(TAG)
    @Tag("tables")
    @Retention(RetentionPolicy.RUNTIME)
    @Target({ElementType.TYPE, ElementType.METHOD})
    public @interface Tables {}

    /** Cluster links and migrations from Apache Kafka. */
    @Tag(TAG)
    @Tag("link")
    @Retention(RetentionPolicy.RUNTIME)
    @Target({ElementType.TYPE, ElementType.METHOD})
    public @interface Link {}

    /** Zone routing, relays and readers. */
    @Tag(TAG)
    @Tag("zones")
    @Retention(RetentionPolicy.RUNTIME)
    @Target({ElementType.TYPE, ElementType.METHOD})
    public @interface Zones {}

    /** The schema registry. */
    @Tag(TAG)
    @Tag("registry")
    @Retention(RetentionPolicy.RUNTIME)
    @Target({ElementType.TYPE, ElementType.METHOD})
    public @interface Registry {}

    /** Authentication, authorization, malformed requests and the audit log. */
    @Tag(TAG)
    @Tag("security")
    @Retention(RetentionPolicy.RUNTIME)
    @Target({ElementType.TYPE, ElementType.METHOD})
    public @interface Security {}

    /** Scripts, command line tools, the console, clients and applications. */
    @Tag(TAG)
    @Tag("tools")
    @Retention(RetentionPolicy.RUNTIME)
    @Target({ElementType.TYPE, ElementType.METHOD})
    public @interface Tools {}

    /** Simulations with random seeds, many seeds or planted bugs. */
    @Tag(TAG)
    @Tag("simulation")
    @Retention(RetentionPolicy.RUNTIME)
    @Target({ElementType.TYPE, ElementType.METHOD})
    public @interface Simulation {}
}
