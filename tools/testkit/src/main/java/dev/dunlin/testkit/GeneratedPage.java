// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A page under docs/ that is made from tables in the code, so that it cannot become outdated unnoticed.
public final class GeneratedPage {
    private GeneratedPage() {}

    /// Fails when the page differs from `text`; writes it instead with `-Ddocs.update=true`.
    public static void check(String fileName, String text) throws IOException {
        Path page = Checkout.path("docs").resolve(fileName);
        if (Boolean.getBoolean("docs.update")) {
            Files.writeString(page, text);
        }
        assertEquals(
                text,
                Files.exists(page) ? Files.readString(page) : "",
                "docs/" + fileName + " is out of date; `bin/dev docs` writes it again");
    }
}
