// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.aof.AofChecksum;
import dev.dunlin.formats.aof.AofReader;
import dev.dunlin.formats.aof.FileSum;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicReference;

/// Records in a file of commands that an operator has confirmed its present content (ADR 48).
///
/// A new checksum line covers all bytes before it, so the earlier lines no longer count. [HistoryMark#EDITED] follows, because the data is
/// no longer that of the file's replication offset.
///
/// Thread: one that may wait for the disk, while no node uses the file.
public final class AofEdits {
    private AofEdits() {}

    /// @param file ends with a complete command or annotation
    public static void confirm(Path file) throws IOException {
        FileSum sum = NewBase.sumOf(file);
        // A mark ends the time of the data, so that is repeated.
        String lines = AofChecksum.lineAfter(sum) + HistoryMark.EDITED.line() + lastTime(file);
        Files.writeString(
                file, lines, ISO_8859_1, StandardOpenOption.APPEND, StandardOpenOption.DSYNC);
    }

    private static String lastTime(Path file) throws IOException {
        var last = new AtomicReference<>("");
        try (FileChannel channel = FileChannel.open(file)) {
            var reader =
                    AofReader.splittingTransactions(
                            channel,
                            0,
                            channel.size(),
                            (_, text) -> {
                                if (text.startsWith(TimeTrack.PREFIX)) {
                                    last.set(text + "\n");
                                }
                                return true;
                            });
            reader.skipAll();
        }
        return String.valueOf(last.get());
    }
}
