// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.scan;

import dev.dunlin.backup.load.model.LoadLosses;
import dev.dunlin.backup.load.model.OmissionKind;

/// Whether a source was free of writes between two moments, so that a copy of it is exact. The later ones are worse.
public enum Verdict {
    EXACT,
    /// The source does not show whether it was written to.
    UNKNOWN,
    /// The source was written to.
    INEXACT;

    /// Adds what a copy of this server may lack.
    public void addTo(LoadLosses losses, String server) {
        if (this != EXACT) {
            losses.add(
                    this == UNKNOWN ? OmissionKind.UNCONFIRMED : OmissionKind.SOURCE_WRITES,
                    server);
        }
    }
}
