// SPDX-License-Identifier: Apache-2.0
/// Follows the change feed of a cluster, and passes on each slot's writes once and in order (ADR 63).
///
/// Read [FeedRules] first, which decide; then [Follower], the loop that feeds them; then [Sink], which an archive and a standby implement.
///
/// ```
/// primary --> LogTail --> FeedInput --+
/// primary --> LogTail --> FeedInput --+--> FeedRules --> Sink
///         `-> StaleSlotCopy ---^
/// ```
@NullMarked
package dev.dunlin.backup.feed;

import org.jspecify.annotations.NullMarked;
