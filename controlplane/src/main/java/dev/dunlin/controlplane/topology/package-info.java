// SPDX-License-Identifier: Apache-2.0
/// Where a node runs ([Place]), and how durable a shard is ([Durability]). The values are immutable.
@NullMarked
package dev.dunlin.controlplane.topology;

import org.jspecify.annotations.NullMarked;
