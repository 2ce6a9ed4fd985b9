// SPDX-License-Identifier: Apache-2.0
/// Backups of a whole cluster: how they are made, found, checked and deleted. The package `load` brings them back.
///
/// Read first: [Backup], [StoredBackup], [Catalog].
@NullMarked
package dev.dunlin.backup;

import org.jspecify.annotations.NullMarked;
