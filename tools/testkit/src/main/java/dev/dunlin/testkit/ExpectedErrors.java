// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// The ERROR lines that the nodes of a test may log. Any other fails the test; see [NodeLogs].
@Inherited
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface ExpectedErrors {
    /// {@return for each kind of line, a text that it contains}
    String[] value();
}
