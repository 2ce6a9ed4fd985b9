// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.nio.file.Files;
import java.nio.file.Path;

/// The checkout whose tests are running.
public final class Checkout {
    private Checkout() {}

    /// {@return a path below its root, whichever module's directory the test runs in}
    public static Path path(String relative) {
        for (Path at = Path.of("").toAbsolutePath(); at != null; at = at.getParent()) {
            if (Files.exists(at.resolve("bin/dev"))) {
                return at.resolve(relative);
            }
        }
        throw new IllegalStateException("tests must run inside the checkout");
    }
}
