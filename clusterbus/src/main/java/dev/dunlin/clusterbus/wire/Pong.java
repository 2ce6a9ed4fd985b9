// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire;

/// Answers a [Ping] or [Meet], or announces a change without a request.
public record Pong(BusHeader header, Gossip gossip) implements BusMessage.Heartbeat {}
