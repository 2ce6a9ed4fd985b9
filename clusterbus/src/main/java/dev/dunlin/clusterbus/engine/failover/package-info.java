// SPDX-License-Identifier: Apache-2.0
/// Who replaces a primary.
///
/// Read [FailoverElection] first, which has rules that neither Redis nor Valkey has; then [Voting] and [RestartCheck].
@NullMarked
package dev.dunlin.clusterbus.engine.failover;

import org.jspecify.annotations.NullMarked;
