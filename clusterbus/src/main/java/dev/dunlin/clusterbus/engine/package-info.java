// SPDX-License-Identifier: Apache-2.0
/// The cluster's rules as a pure state machine, which takes events and returns effects.
///
/// Nothing in here reads a clock, a file or a socket, starts a thread, draws unseeded randomness or
/// iterates an unordered collection, so a run is repeated exactly from its events and its seed.
/// Each file states one rule. The rules are those of the Redis cluster specification; where Valkey
/// 8 improves on them in a compatible way, Dunlin follows Valkey.
///
/// Read [ClusterEngine] first, which passes each [Event] to its rules; then [Inbox], which does so for the parts of a message. The rules
/// are in `membership`, `failover`, `slots` and `lossless`, which contains a Paxos. They share `state`. Only this package uses those five.
@NullMarked
package dev.dunlin.clusterbus.engine;

import org.jspecify.annotations.NullMarked;
