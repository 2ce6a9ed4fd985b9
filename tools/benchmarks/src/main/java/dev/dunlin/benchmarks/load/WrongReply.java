// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.load;

import java.io.IOException;

/// The server sent a reply that makes the whole measurement worthless; the run stops.
public final class WrongReply extends IOException {
    /// @param message what was received and what was expected
    public WrongReply(String message) {
        super(message);
    }
}
