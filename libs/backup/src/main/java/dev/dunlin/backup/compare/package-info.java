// SPDX-License-Identifier: Apache-2.0
/// Compares two copies of the data while clients write to them (ADR 106).
///
/// Read first: [Comparison], [ShardPass], [SettleRules], [Fingerprint].
@NullMarked
package dev.dunlin.backup.compare;

import org.jspecify.annotations.NullMarked;
