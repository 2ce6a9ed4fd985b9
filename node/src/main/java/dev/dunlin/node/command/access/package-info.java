// SPDX-License-Identifier: Apache-2.0
/// Logins, the check of each command against its user's rights, and the records of both in the audit log.
///
/// Read [AccessControl] first; then [CommandAudit].
@NullMarked
package dev.dunlin.node.command.access;

import org.jspecify.annotations.NullMarked;
