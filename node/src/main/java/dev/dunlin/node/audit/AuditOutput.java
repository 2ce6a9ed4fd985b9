// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.audit;

import dev.dunlin.base.file.DataFiles;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;

/// Where the lines of the audit log go.
///
/// Thread: that of the [AuditWriter].
@FunctionalInterface
interface AuditOutput {
    void append(byte[] lines) throws IOException;

    /// {@return the output that a value of `audit-logfile` names}
    ///
    /// @throws IOException when the file cannot be written
    static AuditOutput open(String name, Path directory) throws IOException {
        if (name.equals("stdout")) {
            return AuditOutput::print;
        }
        Path file = DataFiles.createDirectories(directory).resolve(name);
        // The file is opened for each batch, so logrotate may move or truncate it.
        AuditOutput output =
                lines -> {
                    try (var out = new FileOutputStream(DataFiles.prepare(file).toFile(), true)) {
                        out.write(lines);
                    }
                };
        try {
            output.append(new byte[0]);
        } catch (IOException e) {
            throw new IOException(
                    "Can't open the audit log: "
                            + e.getMessage()
                            + "; make its directory writable, or change audit-logfile",
                    e);
        }
        return output;
    }

    private static void print(byte[] lines) throws IOException {
        System.out.writeBytes(lines);
        // This also flushes.
        if (System.out.checkError()) {
            throw new IOException("the standard output has failed");
        }
    }
}
