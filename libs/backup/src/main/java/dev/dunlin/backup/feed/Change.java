// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import java.util.List;

/// Writes of one feed that take effect together.
///
/// @param offset where they end in the feed
/// @param timeMs the Unix time of the source. It never decreases for a slot
public record Change(String feed, long offset, long timeMs, List<Write> writes) {}
