// SPDX-License-Identifier: Apache-2.0
/// The commands of hashes, including field TTLs.
///
/// Read [HashCommands] first, the table and the plain commands; then [FieldChanges], which changes
/// field TTLs and logs the outcome so that older replicas understand it; then [HashExpiryCommands],
/// which uses it.
@NullMarked
package dev.dunlin.node.command.hash;

import org.jspecify.annotations.NullMarked;
