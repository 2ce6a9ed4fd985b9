// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import dev.dunlin.formats.aof.FileSum;
import java.nio.file.Path;

/// A file of a running node, and the size and checksum of what the node has written to it so far.
public record ExpectedFile(Path file, FileSum sum) {}
