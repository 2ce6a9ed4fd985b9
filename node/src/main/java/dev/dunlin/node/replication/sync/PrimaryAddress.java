// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

/// A primary's address as REPLICAOF names it.
public record PrimaryAddress(String host, int port) {}
