// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import dev.dunlin.node.disk.DiskBudget;
import dev.dunlin.node.disk.DiskSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// What the append-only file needs from a file system. Tests replace it by one that fails or loses power.
///
/// Every method may block and may fail. Written bytes survive a power loss only after [OpenFile#sync], and changes of names
/// only after [#syncDirectory].
///
/// Thread: the one that owns the files. The node's loop only makes short writes.
public interface Disk {
    /// A file that is being written. Positions and sizes are bytes.
    interface OpenFile extends AutoCloseable {
        long size() throws IOException;

        /// Writes some bytes from `position` on, and moves the buffers' positions past them.
        ///
        /// @return how many bytes were written
        long write(long position, ByteBuffer[] buffers) throws IOException;

        void truncate(long size) throws IOException;

        /// Advises the system to start writing a range to the disk, and not to keep it in memory. This makes nothing durable.
        default void writeBack(long from, long to) {}

        /// Makes everything written so far durable.
        void sync() throws IOException;

        @Override
        void close() throws IOException;
    }

    /// Opens a file for writing, and creates it when it is missing.
    ///
    /// @param empty whether its old content is discarded
    OpenFile open(Path file, boolean empty) throws IOException;

    /// {@return the content of a small file, or its first `bytesMax` bytes}
    byte[] read(Path file, int bytesMax) throws IOException;

    /// {@return whether there is a file of this name}
    boolean exists(Path file);

    long size(Path file) throws IOException;

    /// {@return the space of the file system that has this directory} Any thread but the node's loop.
    default DiskSpace space(Path directory) {
        return DiskBudget.measure(directory);
    }

    /// {@return the names of the files in a directory, none when there is no such directory}
    List<String> names(Path directory) throws IOException;

    /// Copies a file, and makes the content of the copy durable. It replaces any file that has the new name.
    void copy(Path from, Path to) throws IOException;

    /// Gives a file a second name, which must be free. A file system without hard links makes a copy.
    default void link(Path from, Path to) throws IOException {
        copy(from, to);
    }

    void createDirectory(Path directory) throws IOException;

    /// Renames a file. It replaces any file that has the new name.
    void rename(Path from, Path to) throws IOException;

    /// Deletes a file if it is there.
    void delete(Path file) throws IOException;

    /// Makes changes of names in a directory durable.
    void syncDirectory(Path directory) throws IOException;
}
