// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire.ext;

import dev.dunlin.base.config.ConfigurationStamp;

/// The version of the sender's stored configuration. Only nodes that can be keepers get it.
public record ConfigurationExt(ConfigurationStamp stamp) implements PingExtension {}
