// SPDX-License-Identifier: Apache-2.0
/// Pub/sub: subscriptions, and the delivery of published messages.
///
/// Read [PubSub] first, which has all subscriptions of a node and publishes; then [Subscriber], the
/// client's side; then [Audience], all subscribers of one channel or pattern. The commands are in
/// `command.pubsub`.
@NullMarked
package dev.dunlin.node.pubsub;

import org.jspecify.annotations.NullMarked;
