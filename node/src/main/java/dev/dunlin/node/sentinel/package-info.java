// SPDX-License-Identifier: Apache-2.0
/// What a node tells clients that take it for a Sentinel (ADR 45).
///
/// Read [SentinelView] first, which describes the shard in Sentinel's terms; then [SentinelEventRules], which derives the events from it;
/// then [Sentinel], which publishes them and starts a failover. The commands are in `command.sentinel`.
@NullMarked
package dev.dunlin.node.sentinel;

import org.jspecify.annotations.NullMarked;
