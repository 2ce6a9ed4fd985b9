// SPDX-License-Identifier: Apache-2.0
/// What backup, restore and import share: errors, progress, parallel tasks and temporary files.
///
/// Read first: [BackupException], [Progress], [Parallel].
@NullMarked
package dev.dunlin.backup.run;

import org.jspecify.annotations.NullMarked;
