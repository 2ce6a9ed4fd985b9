// SPDX-License-Identifier: Apache-2.0
/// When a node counts as failed, and until when a primary may serve.
///
/// Read [FailureDetection] first, then [WriteLease]. Both have rules that neither Redis nor Valkey has.
@NullMarked
package dev.dunlin.clusterbus.engine.liveness;

import org.jspecify.annotations.NullMarked;
