// SPDX-License-Identifier: Apache-2.0
/// A whole node: its parts, how they are connected, and what it does at startup, at shutdown, and
/// on orders of the cluster.
///
/// Read [Node] first, the lifecycle; then [NodeParts], which creates and connects all parts; then [NodeGuards], which decides whether a
/// command may run, with the facts of [NodePolicy]. Only the program's entry points depend on this package.
@NullMarked
package dev.dunlin.node.server;

import org.jspecify.annotations.NullMarked;
