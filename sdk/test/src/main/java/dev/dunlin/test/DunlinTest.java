// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/// Has JUnit 5 or 6 start a [Dunlin] and pass it to every constructor and method that has a parameter of that type.
///
/// On a class, its tests and those of its nested classes share the nodes. On a method, that test gets nodes of its own.
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@ExtendWith(DunlinExtension.class)
public @interface DunlinTest {
    /// The shards of a cluster; 0 for one node without a cluster.
    int shards() default 0;

    /// The replicas of each shard.
    int replicas() default 0;

    /// Lines of redis.conf for every node.
    String[] config() default {};

    /// Whether stopped nodes are started and all keys are deleted before each test. If so, tests that share nodes take turns, even when JUnit
    /// runs tests in parallel.
    boolean reset() default true;
}
