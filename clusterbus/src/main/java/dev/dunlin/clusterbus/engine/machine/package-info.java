// SPDX-License-Identifier: Apache-2.0
/// Creates the rules, and calls them in order.
///
/// Read [ClusterEngine] first, which passes each event to its rules. [Inbox] does so for the parts of a message.
@NullMarked
package dev.dunlin.clusterbus.engine.machine;

import org.jspecify.annotations.NullMarked;
