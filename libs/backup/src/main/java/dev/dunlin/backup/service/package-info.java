// SPDX-License-Identifier: Apache-2.0
/// What makes a follower a service: retries at its start, probes, metrics, and reports to the nodes (ADR 74).
///
/// Read [FollowerService] first, then [Reporter].
@NullMarked
package dev.dunlin.backup.service;

import org.jspecify.annotations.NullMarked;
