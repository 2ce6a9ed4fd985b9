// SPDX-License-Identifier: Apache-2.0
/// The Java heap: how much of it clients may use, and who uses it. A full heap ends the process, so every use that a client controls asks here first.
///
/// Read [HeapBudget] first, which divides the heap and is the only class that measures it; then [HeapAccount], which counts what outlives a command.
@NullMarked
package dev.dunlin.node.heap;

import org.jspecify.annotations.NullMarked;
