// SPDX-License-Identifier: Apache-2.0
/// The implementation of MIGRATE and CLUSTER MIGRATESLOTS: it sends keys, or whole slots, to other
/// nodes without blocking this one.
///
/// Read [KeyMigrator] first, which sends the keys of one MIGRATE; then [MigrationSourceRules], the rules of a slot migration; then
/// [MigrationSource], which carries them out.
///
/// A slot migration has a source and a target. [SlotMigrator] owns all slot migrations of a node:
///
/// | Side | All migrations | One migration | Its rules |
/// |---|---|---|---|
/// | source | [OutgoingMigrations] | [MigrationSource] | [MigrationSourceRules] |
/// | target | [IncomingMigrations] | [MigrationTarget] | [MigrationTargetRules] |
///
/// CLUSTER MIGRATION uses the same parts. [ImportTask] starts it at the target. [RedisTargetLink] and [RedisImport] speak Redis's protocol.
@NullMarked
package dev.dunlin.node.migration;

import org.jspecify.annotations.NullMarked;
