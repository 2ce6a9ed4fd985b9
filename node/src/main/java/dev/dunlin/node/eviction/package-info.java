// SPDX-License-Identifier: Apache-2.0
/// The rules for low memory: which keys to evict, how much memory clients may use, and how much CPU
/// time defragmentation may take.
///
/// Clocks and limits are passed in, and the caller carries out what is decided here. Read [EvictionPolicy] first, which lists the
/// policies; then [Victims], which finds the next key to evict; then [EvictionPool], which remembers good candidates.
@NullMarked
package dev.dunlin.node.eviction;

import org.jspecify.annotations.NullMarked;
