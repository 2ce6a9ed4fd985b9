// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Marks a test or a class that starts programs of Dunlin as processes, or that mostly waits for real failovers.
/// `bin/dev test --system` runs these tests, and `bin/dev test` the others. Maven runs them with `-Psystem`.
@Tag(SystemTest.TAG)
@EnabledOnOs(value = OS.LINUX, disabledReason = "system tests need Linux")
@Inherited
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface SystemTest {
    String TAG = "system";
}
