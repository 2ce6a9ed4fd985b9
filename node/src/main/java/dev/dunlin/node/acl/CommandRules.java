// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The commands of one selector: which are allowed, and the rules that have led to that.
final class CommandRules {
    /// A command that is allowed only with this first argument, as in `+select|0`.
    private record FirstArgument(int command, String word) {}

    private final BitSet allowed = new BitSet();
    private final List<FirstArgument> firstArguments = new ArrayList<>();

    /// In lower case, beginning with `+@all` or `-@all`.
    private final List<String> rules = new ArrayList<>();

    CommandRules() {
        rules.add("-@all");
    }

    CommandRules(CommandRules other) {
        allowed.or(other.allowed);
        firstArguments.addAll(other.firstArguments);
        rules.addAll(other.rules);
    }

    /// @param rule `+` or `-` and a name, in lower case
    void apply(String rule, Catalog catalog) throws RuleException {
        boolean allows = rule.startsWith("+");
        String name = rule.substring(1);
        FirstArgument first = allows ? firstArgument(name, catalog) : null;
        if (first != null) {
            firstArguments.remove(first);
            firstArguments.add(first);
        } else {
            BitSet commands = catalog.commands(name);
            commands.stream().forEach(command -> allowed.set(command, allows));
            firstArguments.removeIf(old -> commands.get(old.command));
        }
        rules.removeIf(old -> name.equals("@all") || (old + "|").startsWith(name + "|", 1));
        rules.add(rule);
    }

    /// {@return null when the name is that of a whole command, a subcommand or a category}
    private static @Nullable FirstArgument firstArgument(String name, Catalog catalog)
            throws RuleException {
        int bar = name.lastIndexOf('|');
        if (bar < 0 || name.startsWith("@")) {
            return null;
        }
        BitSet command = catalog.commands(name.substring(0, bar));
        if (name.indexOf('|') < bar) {
            throw new RuleException("Allowing first-arg of a subcommand is not supported");
        }
        String word = RuleText.requireWord(name.substring(bar + 1));
        if (word.isEmpty()) {
            throw new RuleException(RuleException.SYNTAX);
        }
        return command.cardinality() == 1 ? new FirstArgument(command.nextSetBit(0), word) : null;
    }

    boolean allowsAll() {
        return rules.equals(List.of("+@all"));
    }

    boolean allows(int command) {
        return allowed.get(command);
    }

    boolean allows(Request request) {
        return allows(request.command())
                || request.isOpenToAll()
                || firstArguments.stream()
                        .anyMatch(first ->
                                first.command == request.command()
                                        && request.hasFirstArgument(first.word));
    }

    String text() {
        return String.join(" ", rules);
    }
}
