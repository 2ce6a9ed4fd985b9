// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import static java.util.Objects.requireNonNull;

import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.server.Families;
import dev.dunlin.node.testkit.Argument;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A row of the command table that reads or changes data, with its documented arguments.
///
/// @param family the commands of a family share their keys; it is the prefix of the name, or the documented group
record DataCommand(Command row, String family, List<Argument> arguments) {
    /// The family of the commands that take keys of any type, or none.
    static final String GENERIC = "generic";

    /// EXEC runs in [Step.Via#MULTI]. The other two use no key, and take long.
    private static final Set<String> NOT_DRAWN = Set.of("exec", "lolwut", "pfselftest");

    static final Map<String, DataCommand> ALL = read();
    private static final Map<String, List<DataCommand>> BY_FAMILY =
            ALL.values().stream().collect(Collectors.groupingBy(DataCommand::family));

    private static Map<String, DataCommand> read() {
        Map<String, Argument.Syntax> documented = Argument.documented();
        Map<String, DataCommand> all = new TreeMap<>();
        for (Command row : new CommandTable(Families.all()).allRows()) {
            boolean usesData = row.hasKeys() || row.has(Flag.WRITE) || row.has(Flag.READONLY);
            if (usesData
                    && !row.isContainer()
                    && !row.has(Flag.PUBSUB)
                    && !NOT_DRAWN.contains(row.name())) {
                Argument.Syntax syntax =
                        requireNonNull(
                                documented.get(row.name()), row.name() + " has no documentation");
                all.put(
                        row.name(),
                        new DataCommand(
                                row, family(row.name(), syntax.group()), syntax.arguments()));
            }
        }
        return Collections.unmodifiableMap(all);
    }

    private static String family(String name, String group) {
        return switch (group) {
            case "module" -> name.contains(".") ? name.substring(0, name.indexOf('.')) : "vector";
            case "bitmap" -> "string";
            case "server", "cluster", "scripting", "transactions" -> GENERIC;
            default -> group;
        };
    }

    /// {@return the command that a request calls, if it is a data command}
    static Optional<DataCommand> of(List<String> words) {
        DataCommand plain = ALL.get(words.getFirst());
        return Optional.ofNullable(
                plain != null || words.size() < 2
                        ? plain
                        : ALL.get(words.getFirst() + "|" + words.get(1)));
    }

    static List<DataCommand> ofFamily(String family) {
        return requireNonNull(BY_FAMILY.get(family));
    }

    String name() {
        return row.name();
    }

    boolean writes() {
        return row.has(Flag.WRITE);
    }

    /// {@return whether it may change data, as a script does too}
    boolean mayWrite() {
        return writes() || row.has(Flag.MAY_REPLICATE);
    }

    /// {@return whether it removes data without naming keys}
    boolean flushes() {
        return row.has(Flag.FLUSHES);
    }
}
