// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.output;

import dev.dunlin.base.text.Phrase;
import dev.dunlin.cli.base.Terminal;
import dev.dunlin.controlplane.v1.Progress;
import dev.dunlin.controlplane.v1.Workflow;
import java.util.Locale;
import java.util.function.LongSupplier;

/// Shows a workflow on stderr: one line that is rewritten on a terminal, one line per step, and now
/// and then one more, otherwise.
public final class ProgressBar {
    private static final int WIDTH = 24;

    /// How often a log gets a line during a long step.
    private static final long INTERVAL_NS = 10_000_000_000L;

    private static final String CLEAR_LINE = "\r\u001b[K";

    private final Terminal terminal;
    private String lastStep = "";
    private String lastStall = "";
    private boolean drawn;

    private final LongSupplier clockNs;
    private long printedNs;

    public ProgressBar(Terminal terminal) {
        this(terminal, System::nanoTime);
    }

    /// `clockNs` tells when a long step is due for another line.
    public ProgressBar(Terminal terminal, LongSupplier clockNs) {
        this.terminal = terminal;
        this.clockNs = clockNs;
        this.printedNs = clockNs.getAsLong();
    }

    /// Shows where the workflow is now.
    public void show(Workflow workflow) {
        if (terminal.errIsTerminal()) {
            terminal.err().print(CLEAR_LINE + Words.printable(line(workflow)));
            terminal.err().flush();
            drawn = true;
            return;
        }
        Progress progress = workflow.getProgress();
        if (!progress.getCurrentStep().isEmpty() && !progress.getCurrentStep().equals(lastStep)) {
            lastStep = progress.getCurrentStep();
            terminal.err()
                    .println(
                            "["
                                    + (progress.getStepsDone() + 1)
                                    + "/"
                                    + progress.getStepsTotal()
                                    + "] "
                                    + Words.printable(lastStep));
            printedNs = clockNs.getAsLong();
        }
        // Short waits are normal; only a failure that is being retried, or a warm-up, is worth a
        // line in a log.
        String stall = progress.getStallReason();
        if ((Phrase.RETRY.isIn(stall) && !stall.equals(lastStall))
                || (isWarmUp(stall) && !isWarmUp(lastStall))) {
            terminal.err().println("      waiting: " + stall);
            printedNs = clockNs.getAsLong();
        } else if (clockNs.getAsLong() - printedNs >= INTERVAL_NS) {
            terminal.err().println("      " + share(progress));
            printedNs = clockNs.getAsLong();
        }
        lastStall = stall;
    }

    private static boolean isWarmUp(String stall) {
        return Phrase.WARMING_UP.isIn(stall);
    }

    private static String share(Progress progress) {
        if (progress.getSlotsTotal() == 0 || isWarmUp(progress.getStallReason())) {
            return "still at it"
                    + (progress.getStallReason().isEmpty() ? "" : ": " + progress.getStallReason());
        }
        return progress.getSlotsDone()
                + "/"
                + progress.getSlotsTotal()
                + " slots, "
                + Words.count(progress.getKeysDone(), "key")
                + (progress.hasEta()
                        ? ", ETA " + Words.duration(progress.getEta().getSeconds())
                        : "");
    }

    /// Clears the line, so that other output can begin there.
    public void done() {
        if (drawn) {
            terminal.err().print(CLEAR_LINE);
            terminal.err().flush();
            drawn = false;
        }
    }

    /// {@return the line}
    static String line(Workflow workflow) {
        Progress progress = workflow.getProgress();
        boolean slots = progress.getSlotsTotal() > 0;
        double share =
                slots
                        ? (double) progress.getSlotsDone() / progress.getSlotsTotal()
                        : (double) progress.getStepsDone() / Math.max(1, progress.getStepsTotal());
        int full = (int) Math.round(share * WIDTH);
        var line = new StringBuilder();
        line.append(workflow.getId())
                .append(" [")
                .append("#".repeat(full))
                .append("-".repeat(WIDTH - full))
                .append(String.format(Locale.ROOT, "] %3.0f%%", share * 100));
        if (slots) {
            line.append("  ")
                    .append(progress.getSlotsDone())
                    .append('/')
                    .append(progress.getSlotsTotal())
                    .append(" slots  ")
                    .append(progress.getKeysDone())
                    .append(" keys");
            if (progress.getSlotsPerSecond() > 0) {
                line.append(
                        String.format(
                                Locale.ROOT,
                                "  %.0f slots/s %.0f keys/s",
                                progress.getSlotsPerSecond(),
                                progress.getKeysPerSecond()));
            }
        }
        if (progress.hasEta()) {
            line.append("  ETA ")
                    .append(Words.duration(progress.getEta().getSeconds()))
                    .append(" (")
                    .append(Words.duration(progress.getEta().getLowSeconds()))
                    .append('-')
                    .append(Words.duration(progress.getEta().getHighSeconds()))
                    .append(')');
        }
        if (!progress.getStallReason().isEmpty()) {
            line.append("  waiting: ").append(progress.getStallReason());
        } else if (!slots) {
            line.append("  ").append(progress.getCurrentStep());
        }
        return line.toString();
    }
}
