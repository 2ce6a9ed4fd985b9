// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// For tests in which no file may be set aside.
final class NoKeeper implements FileKeeper {
    @Override
    public void move(String reason, Path directory) {
        throw new AssertionError(directory + " is set aside as " + reason);
    }

    @Override
    public void link(String reason, List<Path> files, @Nullable Path continued) {
        throw new AssertionError(files + " are set aside as " + reason);
    }
}
