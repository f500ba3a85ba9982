// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The {@link Incidents} that a test method, or each method of a class, may provoke at any time. Any other incident fails the test. For the
 * errors of a temporary fault, use {@link FaultErrors}.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Expects {
    /** Regular expressions, each of which matches a part of an incident's message or stack trace. */
    String[] value();
}
