// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.build;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;

/// The version and the commit that Maven has written into this build. Every program reports these.
public final class Build {
    private static final Properties PROPERTIES = read();

    /// That of the root POM.
    public static final String VERSION = PROPERTIES.getProperty("version");

    /// Ends with `-dirty` if files had changes. It is `unknown` without git, and for a build by Maven alone.
    public static final String COMMIT = PROPERTIES.getProperty("commit");

    private Build() {}

    private static Properties read() {
        var properties = new Properties();
        try (InputStream in =
                Objects.requireNonNull(Build.class.getResourceAsStream("build.properties"))) {
            properties.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties;
    }
}
