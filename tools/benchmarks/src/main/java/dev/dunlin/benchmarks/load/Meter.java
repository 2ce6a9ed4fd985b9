// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.load;

import java.io.IOException;

/// Reads other figures of a measured window, exactly when it opens and closes.
public interface Meter {
    /// Called once, after the warm-up; the time it takes is not part of the window.
    default void windowOpened() throws IOException {}

    /// Called once, when the window is over and requests are still in flight.
    default void windowClosed() throws IOException {}
}
