// SPDX-License-Identifier: Apache-2.0
/// The state that all nodes of a process share: the log, signals, the pid file, the service
/// manager. Only the program sets these up, so a node inside another program changes none of them.
///
/// Read [ProcessLog] first, then [Supervisor], which notifies systemd, then [Daemon], which runs
/// the process in the background.
@NullMarked
package dev.dunlin.node.process;

import org.jspecify.annotations.NullMarked;
