// SPDX-License-Identifier: Apache-2.0
/// The node's side of the change feed, which an archive and a standby cluster follow (ADR 63).
///
/// [ChangeFeed] logs the marks. The rules of their state are in [dev.dunlin.base.feed.FeedState].
/// [StoredRole] keeps the role in a pair of clusters where it outlasts the data.
@NullMarked
package dev.dunlin.node.feed;

import org.jspecify.annotations.NullMarked;
