// SPDX-License-Identifier: Apache-2.0
/// Memory outside the Java heap, and the data structures in it: hash tables, ordered trees, heaps and chains of blocks.
///
/// Read [Allocator] first, which allocates blocks of memory; then [Entry], the layout of a key and
/// its value in a block; then [HashIndex], which finds entries by their keys.
@NullMarked
package dev.dunlin.store.offheap;

import org.jspecify.annotations.NullMarked;
