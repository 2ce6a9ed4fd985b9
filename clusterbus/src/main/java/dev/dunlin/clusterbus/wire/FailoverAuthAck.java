// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire;

/// A vote. It names neither the candidate nor the epoch, so the candidate must know what it asked
/// for.
public record FailoverAuthAck(BusHeader header) implements BusMessage.Headed {}
