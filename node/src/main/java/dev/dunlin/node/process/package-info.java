// SPDX-License-Identifier: Apache-2.0
/// What there is only once in a process, however many nodes it hosts: the log, signals, the pid file, the service manager. Only the
/// program sets these up, so a node inside another program changes none of them.
///
/// Read [ProcessLog] first, then [Supervisor], which talks to systemd, then [Daemon], which goes to the background.
@NullMarked
package dev.dunlin.node.process;

import org.jspecify.annotations.NullMarked;
