// SPDX-License-Identifier: Apache-2.0
/// The cluster's rules as a pure state machine, which takes events and returns effects.
///
/// Nothing in here reads a clock, a file or a socket, starts a thread, draws unseeded randomness or
/// iterates an unordered collection, so a run is repeated exactly from its events and its seed.
/// Each file states one rule. The rules are those of the Redis cluster specification; where Valkey
/// 8 improves on them in a compatible way, Dunlin follows Valkey.
///
/// This package has what a host exchanges with the engine. Read [Event] and [Effect] first, then `ClusterEngine` in
/// `machine`. Each package knows only those before it: this one, `state`, `links`, `liveness`, `membership`, `slots`,
/// `lossless`, `failover`, `machine`.
@NullMarked
package dev.dunlin.clusterbus.engine;

import org.jspecify.annotations.NullMarked;
