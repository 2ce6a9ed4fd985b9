// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire.ext;

import dev.dunlin.clusterbus.model.InternalSecret;

/// The internal secret of a Redis 8 node.
public record InternalSecretExt(InternalSecret secret) implements PingExtension {}
