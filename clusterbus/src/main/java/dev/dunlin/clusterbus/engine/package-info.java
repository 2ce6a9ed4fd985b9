// SPDX-License-Identifier: Apache-2.0
/// The cluster's rules as a pure state machine, which takes events and returns effects.
///
/// Nothing in here reads a clock, a file or a socket, starts a thread, draws unseeded randomness or
/// iterates an unordered collection, so a run is repeated exactly from its events and its seed.
/// Each file states one rule. The rules are those of the Redis cluster specification; where Valkey
/// 8 improves on them in a compatible way, Dunlin follows Valkey.
///
/// Read [ClusterEngine] first, which passes each event to its rules; then [WriteLease], which stops
/// a primary that has lost the majority; then [FailoverElection], which replaces it. These two
/// classes and [FailureDetection] have rules that neither Redis nor Valkey has.
@NullMarked
package dev.dunlin.clusterbus.engine;

import org.jspecify.annotations.NullMarked;
