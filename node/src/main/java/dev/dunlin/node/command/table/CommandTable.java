// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.table;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.aof.LoggedName;
import dev.dunlin.node.acl.Catalog;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.config.Settings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// All commands of a node, found by name without allocating.
///
/// Thread: owned by the node's loop.
public final class CommandTable {
    private static final int ORIGINAL_BYTES_MAX = 64;

    /// By the names that clients use, and by those before `rename-command`.
    private final Map<String, Command> byName = new TreeMap<>();

    private final Map<String, Command> originals;
    private final Catalog catalog = new Catalog();
    private CommandIndex index;

    public CommandTable(List<List<Command>> families) {
        for (List<Command> family : families) {
            for (Command command : family) {
                if (byName.put(command.name(), command) != null) {
                    throw Invariant.broken("two commands named " + command.name());
                }
            }
        }
        originals = Map.copyOf(byName);
        index = new CommandIndex(byName);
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
        index = new CommandIndex(byName);
    }

    public Catalog catalog() {
        return catalog;
    }

    /// {@return the command that had this name, in lower case, before any was renamed}
    public @Nullable Command original(String name) {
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
        return index.find(address, bytes);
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
}
