// SPDX-License-Identifier: Apache-2.0
/// What nodes and `clusterctl` share about the change feed (ADR 63): its marks in the log, and the state that they carry.
///
/// Read [FeedMarks] first, then [FeedState], [Pairing], [ClusterRole] and [StandbyPosition]. All of it is pure.
@NullMarked
package dev.dunlin.base.feed;

import org.jspecify.annotations.NullMarked;
