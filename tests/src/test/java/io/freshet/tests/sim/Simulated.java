// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/** Marks a test that runs a simulation. The build runs it in a JVM with constant identity hash codes, so that a seed determines the run. */
@Tag("simulated")
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Simulated {}
