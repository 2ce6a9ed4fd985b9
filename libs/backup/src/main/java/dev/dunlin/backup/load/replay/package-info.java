// SPDX-License-Identifier: Apache-2.0
/// Turns snapshots and logs, from files or from a running server, into commands for a target.
///
/// Read first: [Input], [Replay], [LogReplay].
@NullMarked
package dev.dunlin.backup.load.replay;

import org.jspecify.annotations.NullMarked;
