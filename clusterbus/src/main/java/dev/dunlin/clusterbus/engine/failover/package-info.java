// SPDX-License-Identifier: Apache-2.0
/// When a node counts as failed, until when a primary may serve, and who replaces it.
///
/// Read [FailureDetection] first, then [WriteLease] and [FailoverElection]. All three have rules that neither Redis nor Valkey has.
@NullMarked
package dev.dunlin.clusterbus.engine.failover;

import org.jspecify.annotations.NullMarked;
