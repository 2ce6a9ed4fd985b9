// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.backup.feed.Change;
import dev.dunlin.backup.feed.FeedRules;
import dev.dunlin.backup.feed.Sink;
import dev.dunlin.backup.feed.Write;
import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;

/// Writes the commands that a promoted standby has not got from its former source, as an append-only file with `#TS:` lines.
///
/// Thread: the follower's.
final class UnshippedWrites implements Sink {
    private final Store.Upload file;
    private final ByteArrayOutputStream text = new ByteArrayOutputStream();
    private SlotSet unknown = SlotSet.EMPTY;
    private long commands;
    private long seconds;
    private int database = -1;

    UnshippedWrites(Store.Upload file) {
        this.file = file;
    }

    long commands() {
        return commands;
    }

    /// {@return the slots whose unshipped writes are no longer in any log}
    SlotSet unknown() {
        return unknown;
    }

    @Override
    public void add(Change change) {
        if (change.timeMs() / 1000 != seconds) {
            seconds = change.timeMs() / 1000;
            line("#TS:" + seconds);
        }
        boolean several = change.writes().size() > 1;
        select(change.writes().getFirst().database());
        if (several) {
            command(ValueCommands.words("MULTI"));
        }
        for (Write write : change.writes()) {
            select(write.database());
            if (write instanceof Write.OnSlots onSlots && onSlots.clears()) {
                // It has cleared only one shard, so it must not run anywhere as it is.
                line(
                        "#"
                                + CommandText.name(write.words())
                                + " on the shard of slot "
                                + onSlots.slots().next(0));
            } else {
                command(write.words());
            }
            commands++;
        }
        if (several) {
            command(ValueCommands.words("EXEC"));
        }
    }

    private void select(int number) {
        if (number != database) {
            database = number;
            command(ValueCommands.words("SELECT", number));
        }
    }

    private void command(List<byte[]> words) {
        line("*" + words.size());
        for (byte[] word : words) {
            line("$" + word.length);
            text.writeBytes(word);
            line("");
        }
    }

    private void line(String content) {
        text.writeBytes((content + "\r\n").getBytes(US_ASCII));
    }

    @Override
    public void flush(FeedRules rules, boolean marked) throws IOException {
        file.write(text.toByteArray(), 0, text.size());
        text.reset();
    }

    @Override
    public boolean needsCopies() {
        return false;
    }

    @Override
    public void copied(SlotSet slots, long sinceMs, long untilMs) {
        unknown = unknown.union(slots);
    }
}
