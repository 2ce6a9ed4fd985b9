// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

/// One direction between two parties; a party is a node's name, a client group's name or [Network#HOST].
///
/// @param from the sender
/// @param to the receiver
public record Link(String from, String to) {}
