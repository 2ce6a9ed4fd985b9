// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire;

import dev.dunlin.base.cluster.NodeId;

/// A majority agreed that `failed` has failed; the receiver accepts that without counting again.
public record Fail(BusHeader header, NodeId failed) implements BusMessage.Headed {}
