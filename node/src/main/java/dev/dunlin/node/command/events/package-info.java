// SPDX-License-Identifier: Apache-2.0
/// Keyspace notifications.
///
/// Read [KeyEvents] first, which knows the events; then [EventChannels], which publishes them.
@NullMarked
package dev.dunlin.node.command.events;

import org.jspecify.annotations.NullMarked;
