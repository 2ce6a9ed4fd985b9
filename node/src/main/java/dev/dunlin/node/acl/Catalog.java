// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The names that rules can use for commands: `get`, `config|set`, `@read`. Each stands for a set of numbers of commands.
///
/// Thread: filled before the node starts, then only read.
public final class Catalog {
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

    /// {@return the commands that a name in lower case stands for, which the caller must not change}
    BitSet commands(String name) throws RuleException {
        BitSet ids = name.equals("@all") ? all : members.get(name);
        if (ids == null) {
            throw new RuleException(RuleException.UNKNOWN_NAME);
        }
        return ids;
    }
}
