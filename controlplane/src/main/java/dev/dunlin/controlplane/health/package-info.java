// SPDX-License-Identifier: Apache-2.0
/// Finds out what is wrong with a cluster, and what to do about it. Pure: a snapshot in, findings
/// out.
///
/// Read [HealthChecks] first, which has all the checks; then [Finding], what they report.
@NullMarked
package dev.dunlin.controlplane.health;

import org.jspecify.annotations.NullMarked;
