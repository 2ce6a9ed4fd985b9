// SPDX-License-Identifier: Apache-2.0
/// The check that precedes all writes: whether the target would take the data, and what that would change.
///
/// Read first: [DryRunOutput], [MemoryCheck], [KeyComparison].
@NullMarked
package dev.dunlin.backup.load.check;

import org.jspecify.annotations.NullMarked;
