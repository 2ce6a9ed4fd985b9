// SPDX-License-Identifier: Apache-2.0
/// Gets the JVM to compile a node's code before clients have to wait for it (ADR 15 and 30).
///
/// Read first: [WarmUp], [Exercise], [Recording].
@NullMarked
package dev.dunlin.node.warmup;

import org.jspecify.annotations.NullMarked;
