// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.table.Command;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Creates the rows of the command table, each with its [Handler].
public final class Rows {
    private Rows() {}

    static Handler handlerOf(Command row) {
        return (Handler) row.action();
    }

    /// {@return a row like those that a module of Redis declares} It has one key, and its handler checks the arity.
    public static Command ofModule(String name, Handler handler, String category, Flag... flags) {
        return ofModule(name, -1, handler, category, flags);
    }

    /// Same, for a module that declares the arity.
    public static Command ofModule(String name, int arity, Handler handler, Flag... flags) {
        return ofModule(name, arity, handler, "", flags);
    }

    private static Command ofModule(
            String name, int arity, Handler handler, String category, Flag... flags) {
        Flag[] all = Arrays.copyOf(flags, flags.length + 1);
        all[flags.length] = Flag.MODULE;
        KeySpec key = KeySpec.first("RW", "access", "update");
        return command(name, arity, key, handler, category, all);
    }

    /// A command with keys.
    ///
    /// @param arity exact number of arguments, including the name; `-n` means at least `n`
    /// @param category the ACL category of its group, such as `string`; more may be given separated by spaces
    public static Command command(
            String name, int arity, KeySpec keys, Handler handler, String category, Flag... flags) {
        return command(name, arity, List.of(keys), handler, category, flags);
    }

    /// A command without keys.
    public static Command command(
            String name, int arity, Handler handler, String category, Flag... flags) {
        return command(name, arity, List.of(), handler, category, flags);
    }

    /// A command with several key specifications.
    public static Command command(
            String name,
            int arity,
            List<KeySpec> keys,
            Handler handler,
            String category,
            Flag... flags) {
        return new Command(name, arity, keys, handler, setOf(flags), split(category), List.of());
    }

    /// A command that only exists through its subcommands; their names are written `container|subcommand`.
    public static Command container(
            String name, int arity, String category, List<Command> subcommands, Flag... flags) {
        Handler none =
                (ctx, args, reply) -> {
                    throw Invariant.broken("container " + name + " ran");
                };
        return new Command(
                name, arity, List.of(), none, setOf(flags), split(category), subcommands);
    }

    /// A command that has subcommands and also does something without one.
    public static Command container(
            String name,
            int arity,
            Handler handler,
            String category,
            List<Command> subcommands,
            Flag... flags) {
        return new Command(
                name, arity, List.of(), handler, setOf(flags), split(category), subcommands);
    }

    private static Set<Flag> setOf(Flag[] flags) {
        var set = EnumSet.noneOf(Flag.class);
        set.addAll(Arrays.asList(flags));
        return set;
    }

    private static List<String> split(String categories) {
        return categories.isEmpty() ? List.of() : List.of(categories.split(" ", -1));
    }
}
