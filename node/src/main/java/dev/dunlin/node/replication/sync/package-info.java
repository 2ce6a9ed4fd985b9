// SPDX-License-Identifier: Apache-2.0
/// What both ends of a replication link share: the handshake, the settings, and what they need from the node.
///
/// Read [PsyncHandshake] first; then [ReplicationHost], their view of the node; then [Roles], their view of each other.
@NullMarked
package dev.dunlin.node.replication.sync;

import org.jspecify.annotations.NullMarked;
