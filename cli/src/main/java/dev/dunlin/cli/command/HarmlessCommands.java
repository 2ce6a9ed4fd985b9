// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.controlplane.v1.Reply;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Tells from a node's command table whether a command can destroy something.
final class HarmlessCommands {
    /// The flag `admin` does not tell reading from changing. These commands and subcommands have it, and only read, save or end a pause.
    private static final Set<String> HARMLESS_ADMIN =
            Set.of(
                    "bgrewriteaof",
                    "bgsave",
                    "lastsave",
                    "role",
                    "save",
                    "saveconfig",
                    "check",
                    "count-failure-reports",
                    "doctor",
                    "dryrun",
                    "get",
                    "getslotmigrations",
                    "getuser",
                    "graph",
                    "histogram",
                    "history",
                    "latest",
                    "len",
                    "list",
                    "log",
                    "replicas",
                    "slaves",
                    "unpause",
                    "users");

    /// SCRIPT FLUSH and the KILL of a script have no flag that says what they do.
    private static final Set<String> DESTRUCTIVE = Set.of("flush", "kill");

    /// The ways to give all nodes a setting, a user or a library.
    private static final Set<String> CONFIGURING =
            Set.of("config set", "acl setuser", "function load");

    private static final int FLAGS = 2;
    private static final int CATEGORIES = 6;
    private static final int SUBCOMMANDS = 9;

    private HarmlessCommands() {}

    /// {@return whether the command changes no data, role, user or setting} An unknown command is not harmless.
    ///
    /// @param commandInfo a node's reply to COMMAND INFO with the first word
    static boolean contains(List<String> words, Reply commandInfo) {
        List<Reply> rows = items(commandInfo);
        List<Reply> row = rows.isEmpty() ? List.of() : items(rows.getFirst());
        if (row.size() <= SUBCOMMANDS) {
            return false;
        }
        List<Reply> subcommands = items(row.get(SUBCOMMANDS));
        if (subcommands.isEmpty() || words.size() == 1) {
            return isHarmless(row);
        }
        String wanted = name(row) + "|" + words.get(1);
        return subcommands.stream()
                .map(HarmlessCommands::items)
                .filter(sub -> sub.size() > CATEGORIES)
                .anyMatch(sub -> name(sub).equalsIgnoreCase(wanted) && isHarmless(sub));
    }

    /// {@return whether the command deletes nothing itself, although it is not harmless}
    static boolean onlyConfigures(List<String> words) {
        return words.size() > 1
                && CONFIGURING.contains(
                        (words.get(0) + " " + words.get(1)).toLowerCase(Locale.ROOT));
    }

    /// {@return whether this reply to COMMAND INFO says that the node has no such command}
    static boolean isUnknown(Reply commandInfo) {
        return items(commandInfo).size() == 1 && items(items(commandInfo).getFirst()).isEmpty();
    }

    private static boolean isHarmless(List<Reply> row) {
        String verb = name(row).substring(name(row).indexOf('|') + 1);
        List<String> flags = texts(row.get(FLAGS));
        boolean runsScript =
                flags.contains("movablekeys") && texts(row.get(CATEGORIES)).contains("@scripting");
        return !flags.contains("write")
                && !DESTRUCTIVE.contains(verb)
                && (!runsScript || flags.contains("readonly"))
                && (!flags.contains("admin") || HARMLESS_ADMIN.contains(verb));
    }

    private static String name(List<Reply> row) {
        return row.getFirst().getText().toStringUtf8().toLowerCase(Locale.ROOT);
    }

    private static List<Reply> items(Reply array) {
        return array.getArray().getItemsList();
    }

    private static List<String> texts(Reply array) {
        return items(array).stream().map(item -> item.getText().toStringUtf8()).toList();
    }
}
