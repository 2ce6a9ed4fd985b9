// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.source;

/// Chooses how many things of unknown size to ask for. The previous reply shows what is likely, but large things can follow small ones, so
/// the server's free memory limits the count too.
///
/// Thread: one at a time.
public final class PartSize {
    private static final int NAMES_MAX = 1024;

    private final ReadBudgetRules budget;
    private final boolean ofNames;
    private int count = 1;

    private PartSize(ReadBudgetRules budget, boolean ofNames) {
        this.budget = budget;
        this.ofNames = ofNames;
    }

    /// {@return sizes for values, or for the elements of one}
    public static PartSize ofValues(ReadBudgetRules budget) {
        return new PartSize(budget, false);
    }

    /// {@return sizes for names and ids, which are assumed to be alike}
    public static PartSize ofNames(ReadBudgetRules budget) {
        return new PartSize(budget, true);
    }

    public int count() {
        return Math.min(count, ofNames ? NAMES_MAX : budget.unknownCountMax());
    }

    /// Takes the size of the reply for so many things.
    public void adapt(int asked, long bytes) {
        count = Math.clamp(asked * budget.pipelineBytes() / (bytes + 1), 1, 4 * count());
    }
}
