// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.args;

import dev.dunlin.node.acl.Need;

/// Says what a command touches besides the keys of its key specifications, so that a user's rights can be checked for it. Each row of the
/// command table has its own rule (`Command.reaching`).
@FunctionalInterface
public interface Reach {
    Reach NOTHING = (args, to) -> {};
    Reach ALL_DATABASES = (args, to) -> to.allDatabases();

    /// Is told what a command touches.
    interface Visitor {
        /// A key or a channel.
        void name(int argument, Need need);

        /// The number of a database; it may be invalid.
        void database(int argument);

        void allDatabases();
    }

    /// The arguments may be wrong, or too few.
    void visit(Args args, Visitor to);

    /// {@return the rule for a command all of whose arguments are of one kind}
    static Reach all(Need need) {
        return (args, to) -> {
            for (int i = 1; i < args.count(); i++) {
                to.name(i, need);
            }
        };
    }

    /// {@return the rule for a command whose arguments from `first` on are databases}
    static Reach databases(int first) {
        return (args, to) -> {
            for (int i = first; i < args.count(); i++) {
                to.database(i);
            }
        };
    }
}
