// SPDX-License-Identifier: Apache-2.0
/// The replication stream of one primary on its way to a target. An import and the followers of the change feed share it.
///
/// Read [ReceivedLog] first.
@NullMarked
package dev.dunlin.backup.log;

import org.jspecify.annotations.NullMarked;
