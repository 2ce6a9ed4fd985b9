// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import dev.dunlin.base.cluster.SetAsideCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sets files aside that are about to be replaced (ADR 68). If a method throws, the caller must leave the files as they are.
///
/// Thread: any that may wait for the disk.
public interface FileKeeper {
    /// The reason for files that are not as they were written.
    String DAMAGED = SetAsideCopy.DAMAGED;

    /// The reason for files that an operator has edited, and confirmed.
    String EDITED = "edited";

    /// The reason for files that the node has started without.
    String NOT_LOADED = "not-loaded";

    /// Takes a whole directory away, in one step.
    void move(String reason, Path directory) throws IOException;

    /// Gives files a second name, unless a copy has the same content already.
    ///
    /// @param continued the one that will be appended to, and is copied for that reason; or null
    void link(String reason, List<Path> files, @Nullable Path continued) throws IOException;
}
