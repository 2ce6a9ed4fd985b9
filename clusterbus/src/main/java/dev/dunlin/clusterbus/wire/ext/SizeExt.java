// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire.ext;

/// How many keys the sender has. Only a primary that serves sends it, and only nodes that can be keepers get it.
public record SizeExt(long keys) implements PingExtension {}
