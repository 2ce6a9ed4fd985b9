// SPDX-License-Identifier: Apache-2.0
/// What a node reports about itself: INFO, the slow log, latency events, stalls.
///
/// Read [Observation] first, what a node records while it runs; then [InfoText], to which each feature adds its fields of INFO.
@NullMarked
package dev.dunlin.node.observe;

import org.jspecify.annotations.NullMarked;
