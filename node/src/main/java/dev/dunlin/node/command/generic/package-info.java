// SPDX-License-Identifier: Apache-2.0
/// The commands about keys of any type: deleting, renaming, copying, expiry, iteration, sorting,
/// and migrating them between nodes.
///
/// Read [KeyCommands] first, the plain commands; then [ExpiryCommands], which sets and shows when
/// keys expire; then [MigrationCommands], which migrates keys with DUMP, RESTORE and MIGRATE.
@NullMarked
package dev.dunlin.node.command.generic;

import org.jspecify.annotations.NullMarked;
