// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.aof.LoggedName;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.acl.Catalog;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.config.Settings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// All commands of a node, found by name without allocating.
///
/// The first 8 bytes of a name, in lower case, are one 64-bit word. An open-addressing hash table finds that word with one
/// multiplication. Only names that are longer, or have other characters than letters, must then be compared byte by byte.
///
/// Thread: owned by the node's loop.
public final class CommandTable {
    private static final int SLOTS = 2048;
    private static final int ORIGINAL_BYTES_MAX = 64;
    private static final long UPPER_TO_LOWER = 0x2020_2020_2020_2020L;
    private static final long MIX = 0x9E37_79B9_7F4A_7C15L;

    private final long[] words = new long[SLOTS];
    private final @Nullable Command[] rows = new Command[SLOTS];
    private final String[] names = new String[SLOTS];

    /// The length of each name that its word tells from all others of that length; 0 for the rest.
    private final byte[] plainBytes = new byte[SLOTS];

    /// By the names that clients use, and by those before `rename-command`.
    private final Map<String, Command> byName = new TreeMap<>();

    private final Map<String, Command> originals;
    private final Catalog catalog = new Catalog();

    public CommandTable(List<List<Command>> families) {
        for (List<Command> family : families) {
            for (Command command : family) {
                if (byName.put(command.name(), command) != null) {
                    throw Invariant.broken("two commands named " + command.name());
                }
            }
        }
        originals = Map.copyOf(byName);
        byName.forEach(this::insert);
        List<Command> all = allRows();
        for (int i = 0; i < all.size(); i++) {
            all.get(i).id(i);
        }
        for (Command command : all) {
            var ids = new BitSet();
            ids.set(command.id());
            command.subcommands().forEach(subcommand -> ids.set(subcommand.id()));
            catalog.add(command.name(), command.categoriesInRules(), ids);
        }
    }

    /// Gives a command another name, or removes it. Rules of users go on using the old name.
    ///
    /// @throws IOException as Redis says it; the new name is a secret
    public void rename(Settings.Renaming renaming) throws IOException {
        Command command = byName.remove(renaming.from());
        if (command == null) {
            throw new IOException("No such command in rename-command: " + renaming.from());
        }
        if (!renaming.to().isEmpty() && byName.putIfAbsent(renaming.to(), command) != null) {
            throw new IOException(
                    "Target command name already exists in rename-command: " + renaming.from());
        }
        Arrays.fill(rows, null);
        byName.forEach(this::insert);
    }

    public Catalog catalog() {
        return catalog;
    }

    /// {@return the command that had this name, in lower case, before any was renamed}
    @Nullable Command original(String name) {
        return originals.get(name);
    }

    /// {@return the command of a request from the primary or the append-only file} They have both names: a key that expires is
    /// logged as DEL, whatever clients call that.
    public @Nullable Command findLogged(Args args) {
        Command command = find(args.address(0), args.bytes(0));
        if (command != null) {
            return command;
        }
        String name = args.bytesAsText(0, ORIGINAL_BYTES_MAX).toLowerCase(Locale.ROOT);
        return original(LoggedName.meansXgroup(name) ? "xgroup" : name);
    }

    /// {@return the command or subcommand that these arguments call; null when there is none}
    public @Nullable Command find(Args args) {
        Command command = find(args.address(0), args.bytes(0));
        return command == null ? null : command.resolve(args);
    }

    /// {@return the command of this name, in upper or lower case; null when there is none}
    public @Nullable Command find(long address, int bytes) {
        if (bytes == 0) {
            return null;
        }
        long word = word(address, bytes);
        int slot = slotOf(word, bytes);
        while (true) {
            Command command = rows[slot];
            if (command == null) {
                return null;
            }
            if (words[slot] == word
                    && (plainBytes[slot] == bytes || nameEquals(names[slot], address, bytes))) {
                return command;
            }
            slot = (slot + 1) & (SLOTS - 1);
        }
    }

    /// {@return the command of this name, which is in lower case; `container|subcommand` finds a subcommand}
    public @Nullable Command find(String name) {
        int bar = name.indexOf('|');
        Command command = byName.get(bar < 0 ? name : name.substring(0, bar));
        if (bar < 0 || command == null) {
            return command;
        }
        return command.subcommands().stream()
                .filter(sub -> sub.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    /// {@return all commands, sorted by name; subcommands are only inside their containers}
    public Collection<Command> all() {
        return byName.values();
    }

    /// {@return all commands and subcommands}
    public List<Command> allRows() {
        List<Command> all = new ArrayList<>();
        for (Command command : byName.values()) {
            all.add(command);
            all.addAll(command.subcommands());
        }
        return all;
    }

    private void insert(String text, Command command) {
        byte[] name = text.getBytes(UTF_8);
        long word = 0;
        for (int i = Math.min(8, name.length) - 1; i >= 0; i--) {
            word = (word << 8) | (name[i] & 0xFF);
        }
        word |= maskOf(name.length) & UPPER_TO_LOWER;
        int slot = slotOf(word, name.length);
        while (rows[slot] != null) {
            slot = (slot + 1) & (SLOTS - 1);
        }
        rows[slot] = command;
        names[slot] = text;
        words[slot] = word;
        boolean plain = name.length <= 8 && text.chars().allMatch(c -> c >= 'a' && c <= 'z');
        plainBytes[slot] = (byte) (plain ? name.length : 0);
    }

    /// {@return the first 8 bytes in lower case} Bytes that are not letters may change as well, so different names may have the
    /// same word. The comparison of the whole names tells them apart.
    private static long word(long address, int bytes) {
        return Memory.getPrefix(address, bytes) | (maskOf(bytes) & UPPER_TO_LOWER);
    }

    private static long maskOf(int bytes) {
        return bytes >= 8 ? -1 : (1L << (bytes * 8)) - 1;
    }

    private static int slotOf(long word, int bytes) {
        return (int) (((word + bytes) * MIX) >>> 53);
    }

    private static boolean nameEquals(String name, long address, int bytes) {
        if (name.length() != bytes) {
            return false;
        }
        for (int i = 0; i < bytes; i++) {
            int c = Memory.getByte(address + i);
            if (c >= 'A' && c <= 'Z') {
                c += 'a' - 'A';
            }
            if (c != name.charAt(i)) {
                return false;
            }
        }
        return true;
    }
}
