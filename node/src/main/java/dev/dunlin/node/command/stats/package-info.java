// SPDX-License-Identifier: Apache-2.0
/// The counters that commands and connections increment and that INFO shows.
///
/// [KeyspaceStats] has all of them. [LeaseWaits] measures how long clients wait for the primary's lease.
@NullMarked
package dev.dunlin.node.command.stats;

import org.jspecify.annotations.NullMarked;
