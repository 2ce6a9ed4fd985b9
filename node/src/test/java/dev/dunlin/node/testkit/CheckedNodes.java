// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.memory.Shadow;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/// The nodes that this class starts inside the test's process have checked memory. A fault stops the node, and so fails the test.
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(CheckedNodes.Extension.class)
public @interface CheckedNodes {
    /// Sets the property that a node reads at its start.
    final class Extension implements BeforeAllCallback, AfterAllCallback {
        private static final String PROPERTY = "dunlin.debugAllocator";

        private final String before = System.getProperty(PROPERTY, "true");

        @Override
        public void beforeAll(ExtensionContext context) {
            assertThat(Shadow.ON).as("the JVM option -D%s", Shadow.PROPERTY).isTrue();
            System.setProperty(PROPERTY, "true");
        }

        @Override
        public void afterAll(ExtensionContext context) {
            System.setProperty(PROPERTY, before);
        }
    }
}
