// SPDX-License-Identifier: Apache-2.0
/// What a primary sends to a replica after PSYNC: an RDB file, then commands.
///
/// Read [RdbTransferParser] first, which finds the end of the RDB file; then [ReplicaStreamParser], which parses the commands; then
/// [ReplicatedCommand], one of them. None of them does I/O.
@NullMarked
package dev.dunlin.formats.replication;

import org.jspecify.annotations.NullMarked;
