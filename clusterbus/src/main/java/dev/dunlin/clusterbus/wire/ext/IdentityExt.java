// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire.ext;

import dev.dunlin.clusterbus.model.IdentityRecord;
import org.jspecify.annotations.Nullable;

/// The identity of the sender's cluster. Only nodes that can be keepers get it.
///
/// @param record null if the sender knows none yet; an earlier release sends no such extension at all
public record IdentityExt(@Nullable IdentityRecord record) implements PingExtension {}
