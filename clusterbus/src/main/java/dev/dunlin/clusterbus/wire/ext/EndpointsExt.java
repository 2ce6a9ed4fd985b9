// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire.ext;

import dev.dunlin.clusterbus.model.ClientEndpoints;

/// The sender's further ports and its external address. Only Dunlin nodes get it.
public record EndpointsExt(ClientEndpoints endpoints) implements PingExtension {}
