// SPDX-License-Identifier: Apache-2.0
/// Native memory: access by address, and buffers for values that are too long for the Java heap.
///
/// Read [Memory] first, which reads and writes by address; then [MappedBuffer], a buffer in a [NativeRegion]; then [Blob], the bytes
/// that a reader returns. The node builds its allocator on the same classes.
@NullMarked
package dev.dunlin.formats.memory;

import org.jspecify.annotations.NullMarked;
