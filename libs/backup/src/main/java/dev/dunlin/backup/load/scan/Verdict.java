// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.scan;

/// Whether the result of a scan equals its source. The later ones are worse.
public enum Verdict {
    EXACT,
    /// The source does not show whether it was written to.
    UNKNOWN,
    /// The source was written to, or there are `LoadLosses`.
    INEXACT
}
