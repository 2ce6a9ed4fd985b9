// SPDX-License-Identifier: Apache-2.0
/// Decides what an import must copy again while it follows a scanned source, and keeps the names that wait for that (ADR 107).
///
/// Read first: [RoundRules], [Backlog].
@NullMarked
package dev.dunlin.backup.follow;

import org.jspecify.annotations.NullMarked;
