// SPDX-License-Identifier: Apache-2.0
/// Decides which backups of a location stay (ADR 113). Nothing here reads a clock, a store or a server.
///
/// Read first: [RetentionRules], [HoldRules].
@NullMarked
package dev.dunlin.base.retention;

import org.jspecify.annotations.NullMarked;
