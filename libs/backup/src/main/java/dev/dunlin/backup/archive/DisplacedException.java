// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import java.io.IOException;

/// Another archiver has taken over the log. This one must forget what it has not stored.
final class DisplacedException extends IOException {
    DisplacedException() {
        this("another clusterctl archive has taken over");
    }

    DisplacedException(String message) {
        super(message);
    }
}
