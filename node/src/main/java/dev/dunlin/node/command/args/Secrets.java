// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.args;

import java.util.BitSet;

/// Says which arguments of a command are passwords or names of users. Each row of the command table has its own rule
/// (`Command.hiding`), and MONITOR and the logs of commands show [#HIDDEN] in place of those arguments.
@FunctionalInterface
public interface Secrets {
    /// What is shown in place of a secret.
    String HIDDEN = "(redacted)";

    /// For commands without secrets.
    Secrets NONE = (args, secrets) -> {};

    /// Sets the positions of the secret arguments. The arguments may be wrong, because a refused command is shown too.
    void mark(Args args, BitSet secrets);

    /// {@return the rule for a command whose arguments are secret from `first` on}
    static Secrets from(int first) {
        return (args, secrets) -> secrets.set(first, Math.max(first, args.count()));
    }

    /// {@return the rule for an option whose values are secret}
    ///
    /// @param word the option in lower case; it is looked for from argument `first` on, and may come several times
    /// @param count how many arguments belong to it
    static Secrets after(String word, int count, int first) {
        return (args, secrets) -> {
            for (int i = first; i < args.count(); i++) {
                if (args.is(i, word)) {
                    secrets.set(i + 1, Math.max(i + 1, Math.min(args.count(), i + 1 + count)));
                }
            }
        };
    }

    /// {@return the rule that hides what either of both hides}
    default Secrets and(Secrets other) {
        return (args, secrets) -> {
            mark(args, secrets);
            other.mark(args, secrets);
        };
    }
}
