// SPDX-License-Identifier: Apache-2.0
/// Runs the test classes of all modules from one queue (ADR 82).
@NullMarked
package dev.dunlin.testkit.queue;

import org.jspecify.annotations.NullMarked;
