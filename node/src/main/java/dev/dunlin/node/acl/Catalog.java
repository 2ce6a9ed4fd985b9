// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// The names that rules can use for commands: `get`, `config|set`, `@read`. Each stands for a set of numbers of commands.
///
/// Thread: filled before the node starts, then only read.
public final class Catalog {
    /// The categories and commands of search and time series, which come with Redis 8, and later commands of JSON.
    private static final Pattern OF_MISSING_MODULES =
            Pattern.compile(
                    "@(search|timeseries)|(json|_?ft|search|ts|timeseries)\\.[a-z0-9_.|-]+");

    /// The commands of Redis 8.10 and Valkey 9.2 that a node lacks.
    private static final Pattern OF_NEWER_SERVERS =
            Pattern.compile(
                    "(backup|himport)(\\|[a-z]+)?|acl\\|(setrole|getrole|delrole|roles|digest)|config\\|info");

    private final Map<String, BitSet> members = new HashMap<>();
    private final BitSet all = new BitSet();

    /// Adds a command or a subcommand.
    ///
    /// @param ids its own number, and those of its subcommands
    public void add(String name, List<String> categories, BitSet ids) {
        members.put(name, ids);
        categories.forEach(
                category -> members.computeIfAbsent("@" + category, _ -> new BitSet()).or(ids));
        all.or(ids);
    }

    /// {@return whether a name in lower case is accepted, but stands for no command}
    boolean isMissing(String name) {
        return !members.containsKey(name)
                && (OF_MISSING_MODULES.matcher(name).matches()
                        || OF_NEWER_SERVERS.matcher(name).matches());
    }

    boolean isDangerous(String command) {
        var none = new BitSet();
        return members.getOrDefault(command, none)
                .intersects(members.getOrDefault("@dangerous", none));
    }

    /// {@return the commands that a name in lower case stands for, which the caller must not change}
    BitSet commands(String name) throws RuleException {
        BitSet ids = name.equals("@all") ? all : members.get(name);
        if (isMissing(name)) {
            return new BitSet();
        }
        if (ids == null) {
            throw RuleException.unknownName();
        }
        return ids;
    }
}
