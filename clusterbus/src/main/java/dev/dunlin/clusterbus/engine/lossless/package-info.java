// SPDX-License-Identifier: Apache-2.0
/// Lossless mode (ADR 37). Each shard has one record, which names its primary, its in-sync set and its slots. The shard's keepers agree
/// on that record with Paxos.
///
/// Read [LosslessMode] first, then [Terms], and then [RecordWriter], which has the two phases.
@NullMarked
package dev.dunlin.clusterbus.engine.lossless;

import org.jspecify.annotations.NullMarked;
