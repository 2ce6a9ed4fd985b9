// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import dev.dunlin.base.file.DataFiles;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;

/// `logfile`. As in Redis it is opened for each line, so logrotate may move or truncate it without telling the process.
///
/// Thread: one at a time, see [ProcessLog].
final class LogFile {
    private final Path file;
    private boolean failing;

    LogFile(Path file) throws IOException {
        this.file = file;
        try {
            append(new byte[0]);
        } catch (IOException e) {
            throw new IOException(
                    "Can't open the log file: "
                            + e.getMessage()
                            + "; make its directory writable, or change logfile",
                    e);
        }
    }

    /// Writes a line, to the standard error output if the file does not take it.
    void write(byte[] line) {
        try {
            append(line);
            failing = false;
        } catch (IOException e) {
            if (!failing) {
                System.err.println(
                        "Logging to the console until the log file can be written again: "
                                + e.getMessage());
            }
            failing = true;
            System.err.writeBytes(line);
        }
    }

    private void append(byte[] bytes) throws IOException {
        // Not a channel, which would refuse the line of a thread that was interrupted.
        try (var out = new FileOutputStream(DataFiles.prepare(file).toFile(), true)) {
            out.write(bytes);
        }
    }
}
