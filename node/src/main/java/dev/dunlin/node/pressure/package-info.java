// SPDX-License-Identifier: Apache-2.0
/// Decides which clients may run commands, get replies and send more while their buffers are short of memory (ADR 111).
///
/// Each client has a [QueuePlace], through which it asks the node's one [MemoryQueue]. The package does no I/O and reads no clock, so
/// `ConnectionSimulationTest` runs all of it.
@NullMarked
package dev.dunlin.node.pressure;

import org.jspecify.annotations.NullMarked;
