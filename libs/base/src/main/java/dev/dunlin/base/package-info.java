// SPDX-License-Identifier: Apache-2.0
/// What all programs share. This module knows no other module of Dunlin, and no Netty.
///
/// Read [Invariant] first, which ends a program that has a bug; then [HeapBudget], the only class that measures the Java heap.
@NullMarked
package dev.dunlin.base;

import org.jspecify.annotations.NullMarked;
