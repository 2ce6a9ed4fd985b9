// SPDX-License-Identifier: Apache-2.0
/// Replays a log in a temporary node, so that a target gets only the result (ADR 58).
///
/// Read first: [Staging], [StagedInput].
@NullMarked
package dev.dunlin.backup.load.staging;

import org.jspecify.annotations.NullMarked;
