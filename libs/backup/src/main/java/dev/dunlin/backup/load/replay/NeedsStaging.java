// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.replay;

import java.io.IOException;

/// Ends the check of a log that the target cannot replay by itself. The caller then uses `Staging`.
public final class NeedsStaging extends IOException {
    public NeedsStaging(String why) {
        super(why);
    }
}
