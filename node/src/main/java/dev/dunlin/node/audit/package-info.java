// SPDX-License-Identifier: Apache-2.0
/// The audit log (ADR 56). Read [AuditLog] first, then [RepeatRules], which limits repeated failures, and [AuditWriter], which owns the file.
/// `CommandAudit` in the package `command` decides what is recorded.
@NullMarked
package dev.dunlin.node.audit;

import org.jspecify.annotations.NullMarked;
