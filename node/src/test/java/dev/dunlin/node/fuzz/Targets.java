// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.fuzz;

import dev.dunlin.node.config.ConfigTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// All fuzz targets. `bin/lib/fuzz` lists them too.
enum Targets {
    RESP,
    BUS,
    LUA,
    CONFIG,
    AOF,
    RDB,
    RESTORE,
    LOADCHUNK,
    JSON;

    /// {@return its name in `bin/dev fuzz`, and that of its directories}
    String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    FuzzTarget open() throws IOException {
        return switch (this) {
            case RESP -> new RespTarget();
            case BUS -> new BusTarget();
            case LUA -> new LuaTarget();
            case CONFIG -> new ConfigTarget();
            case AOF -> new AofTarget();
            case RDB -> new RdbTarget();
            case RESTORE -> new RestoreTarget();
            case LOADCHUNK -> new LoadChunkTarget();
            case JSON -> new JsonTarget();
        };
    }

    /// {@return the files with inputs that have once shown a bug}
    List<Path> found() throws IOException {
        Path directory = Samples.path("fuzz/" + id());
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }
}
