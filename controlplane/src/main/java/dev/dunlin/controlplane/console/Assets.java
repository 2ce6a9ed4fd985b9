// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/// The files of the front end, from the jar.
///
/// Thread: any.
final class Assets {
    private static final Pattern PATH =
            Pattern.compile("(?:/[a-z-]{1,40}){1,2}\\.(html|js|css|svg)");
    private static final Map<String, String> TYPES =
            Map.of(
                    "html",
                    "text/html; charset=utf-8",
                    "js",
                    "text/javascript; charset=utf-8",
                    "css",
                    "text/css; charset=utf-8",
                    "svg",
                    "image/svg+xml");

    record Asset(String type, String text) {}

    private Assets() {}

    static Optional<Asset> find(String path) {
        var name = PATH.matcher(path.equals("/") ? "/index.html" : path);
        if (!name.matches()) {
            return Optional.empty();
        }
        try (InputStream file = Assets.class.getResourceAsStream("/console" + name.group())) {
            return file == null
                    ? Optional.empty()
                    : Optional.of(
                            new Asset(
                                    Objects.requireNonNull(TYPES.get(name.group(1))),
                                    new String(file.readAllBytes(), UTF_8)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
