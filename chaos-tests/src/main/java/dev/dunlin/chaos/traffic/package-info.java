// SPDX-License-Identifier: Apache-2.0
/// What workloads are made of: threads, clients that record their operations, and observers that only watch.
///
/// Read [JudgedClient] first, which sends a [Request] to one node, then [FollowingClient], which finds a slot's primary.
@NullMarked
package dev.dunlin.chaos.traffic;

import org.jspecify.annotations.NullMarked;
