// SPDX-License-Identifier: Apache-2.0
/// Decides when a reply may leave the node, so that no client is told of a write that is less safe than promised.
///
/// Read [ReplyBarrier] first, which has the rules; then [PrimaryLease] and [DiskProgress], the facts that it decides on.
@NullMarked
package dev.dunlin.node.durability;

import org.jspecify.annotations.NullMarked;
