// SPDX-License-Identifier: Apache-2.0
/// What `backup`, `restore` and `import` share: their progress line, signals, errors and results.
///
/// Read first: [DataRun], [ProgressLine], [Results].
@NullMarked
package dev.dunlin.cli.data;

import org.jspecify.annotations.NullMarked;
