// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.write;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.backup.log.CommandText;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Sends the commands that rebuild one key of a snapshot. Where clients keep working, they never see a part of a key that is kept, or
/// of a small one that is replaced.
///
/// Thread: that of its input.
public final class KeyWriter {
    /// A larger value replaces the old one in several steps, because a transaction would take its size again.
    private static final int TOGETHER_BYTES_MAX = 1 << 20;

    private static final String TEMPORARY_SUFFIX = "}dunlin-loading";

    /// Sends the commands for a value under a name.
    @FunctionalInterface
    public interface Value {
        void write(byte[] name) throws IOException;
    }

    /// For each slot, a number whose text is a key of that slot. It is computed at its first use.
    private static final class Tags {
        static final int[] BY_SLOT = new int[Slot.COUNT];

        static {
            for (int tag = 1, found = 0; found < Slot.COUNT; tag++) {
                int slot = Slot.ofKey(Integer.toString(tag).getBytes(US_ASCII));
                if (BY_SLOT[slot] == 0) {
                    BY_SLOT[slot] = tag;
                    found++;
                }
            }
        }

        private Tags() {}
    }

    private final Output out;
    private final List<Output.Write> collected = new ArrayList<>();
    private long collectedBytes;
    private boolean collecting;
    private int database;
    private int slot;

    public KeyWriter(Output out) {
        this.out = out;
    }

    /// {@return the name under which a key of this slot is built} It is always the same, so a repeated load replaces what is left of it.
    static byte[] temporaryName(int slot) {
        return ("{" + Tags.BY_SLOT[slot] + TEMPORARY_SUFFIX).getBytes(US_ASCII);
    }

    /// {@return whether a command with this beginning writes a key only if it does not exist}
    static boolean isConditional(List<byte[]> command) {
        String name = CommandText.name(command);
        return name.equals("SETNX")
                || (name.equals("RENAMENX")
                        && new String(command.get(1), US_ASCII).endsWith(TEMPORARY_SUFFIX));
    }

    /// Sets where the next key goes.
    public void select(int ofDatabase, int ofSlot) {
        database = ofDatabase;
        slot = ofSlot;
    }

    /// Takes a command of the key.
    public void send(List<byte[]> command) throws IOException {
        if (!collecting) {
            out.rebuild(database, slot, command);
            return;
        }
        collected.add(new Output.Write(database, slot, command));
        command.forEach(word -> collectedBytes += word.length);
        if (collectedBytes > TOGETHER_BYTES_MAX) {
            collecting = false;
            for (Output.Write write : collected) {
                send(write.command());
            }
            collected.clear();
        }
    }

    /// @param overwrites whether the value's first command replaces a key of any type
    public void replace(byte[] key, boolean overwrites, Value value) throws IOException {
        collecting = true;
        collectedBytes = 0;
        if (!overwrites) {
            send(ValueCommands.words("UNLINK", key));
        }
        value.write(key);
        if (collecting) {
            collecting = false;
            out.rebuildTogether(collected);
            collected.clear();
        }
    }

    public void writeIfAbsent(byte[] key, Value value) throws IOException {
        byte[] temporary = temporaryName(slot);
        send(ValueCommands.words("UNLINK", temporary));
        value.write(temporary);
        send(ValueCommands.words("RENAMENX", temporary, key));
        send(ValueCommands.words("UNLINK", temporary));
    }
}
