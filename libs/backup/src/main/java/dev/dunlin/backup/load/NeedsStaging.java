// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import java.io.IOException;

/// Ends the check of a log that the target cannot replay by itself. The caller then uses [Staging].
final class NeedsStaging extends IOException {
    NeedsStaging(String why) {
        super(why);
    }
}
