// SPDX-License-Identifier: Apache-2.0
/// What every backup, restore and import needs while it runs.
///
/// Read first: [BackupException], [Progress], [Parallel].
@NullMarked
package dev.dunlin.backup.run;

import org.jspecify.annotations.NullMarked;
