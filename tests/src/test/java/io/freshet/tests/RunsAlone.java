// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks an integration or system test that must not share the CPUs with another test class, because it asserts a tight time bound or saturates the
 * machine. All other classes run two at a time.
 */
@Tag("alone")
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface RunsAlone {}
