// SPDX-License-Identifier: Apache-2.0
/// The Java heap: how much of it clients may use, and who uses it. A full heap ends the process, so every use that a client controls asks here first.
///
/// Read [HeapAccount] first, which counts what outlives a command. [dev.dunlin.base.HeapBudget] divides the heap.
@NullMarked
package dev.dunlin.node.heap;

import org.jspecify.annotations.NullMarked;
