// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static dev.dunlin.base.advice.Advice.commandName;

import java.io.IOException;

/// Another archiver has taken over the log. This one must forget what it has not stored.
final class DisplacedException extends IOException {
    DisplacedException() {
        this("another " + commandName("archive") + " has taken over");
    }

    DisplacedException(String message) {
        super(message);
    }
}
