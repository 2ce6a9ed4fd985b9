// SPDX-License-Identifier: Apache-2.0
/// Real Dunlin nodes inside the JVM of a test, for any Redis client.
///
/// Read [Dunlin] first, which is a running node or cluster; then [DunlinTest], which has JUnit start one; then [DunlinNode], which a test
/// can stop and start again.
@NullMarked
package dev.dunlin.test;

import org.jspecify.annotations.NullMarked;
