// SPDX-License-Identifier: Apache-2.0
/// Backups of a whole cluster: how they are made, listed, verified and deleted. The package `load`
/// restores them.
///
/// Read first: [Backup], [StoredBackup], [Catalog], [Pruner].
@NullMarked
package dev.dunlin.backup;

import org.jspecify.annotations.NullMarked;
