// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.source;

import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// What the [BudgetedLink]s of one command share.
///
/// Thread: any.
public final class ReadBudget {
    private final Set<String> given = ConcurrentHashMap.newKeySet();
    private final Consumer<String> warnings;
    private final boolean allowsAnyValue;

    /// @param warnings gets each warning once
    /// @param allowsAnyValue whether the user accepts what a value does to a server that has no room for it
    public ReadBudget(Consumer<String> warnings, boolean allowsAnyValue) {
        this.warnings = warnings;
        this.allowsAnyValue = allowsAnyValue;
    }

    /// {@return a budget whose warnings are notes}
    public static ReadBudget of(Progress progress, boolean allowsAnyValue) {
        return new ReadBudget(text -> progress.note("warning: " + text), allowsAnyValue);
    }

    /// {@return the connection under this budget} It is closed if that fails.
    public BudgetedLink limit(Link link) throws IOException {
        try {
            return new BudgetedLink(link, this);
        } catch (IOException e) {
            link.close();
            throw e;
        }
    }

    boolean allowsAnyValue() {
        return allowsAnyValue;
    }

    void warn(String text) {
        if (given.add(text)) {
            warnings.accept(text);
        }
    }
}
