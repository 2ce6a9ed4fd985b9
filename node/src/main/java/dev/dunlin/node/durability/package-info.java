// SPDX-License-Identifier: Apache-2.0
/// Decides when a reply may be sent, so that no write is acknowledged before it is as safe as
/// promised.
///
/// Read [ReplyBarrier] first, which has the rules; then [PrimaryLease], [DiskProgress] and [CommitProgress], the facts that it decides on.
@NullMarked
package dev.dunlin.node.durability;

import org.jspecify.annotations.NullMarked;
