// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire.ext;

/// The human-readable name of the sender (Redis 7.2 and later).
public record HumanNodenameExt(String nodename) implements PingExtension {}
