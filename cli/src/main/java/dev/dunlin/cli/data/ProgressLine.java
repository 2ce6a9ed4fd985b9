// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import dev.dunlin.backup.run.Progress;
import dev.dunlin.cli.base.Terminal;
import dev.dunlin.cli.output.Words;

/// Shows a backup, restore or import on stderr: one line that is rewritten on a terminal, and a
/// line now and then otherwise.
///
/// Thread: any.
final class ProgressLine {
    private static final long LOG_INTERVAL_NS = 10_000_000_000L;
    private static final int COLUMNS_DEFAULT = 80;

    private final Terminal terminal;
    private long loggedNs = System.nanoTime();
    private boolean hidden;

    ProgressLine(Terminal terminal) {
        this.terminal = terminal;
    }

    synchronized void show(Progress progress) {
        if (hidden) {
            return;
        }
        long nowNs = System.nanoTime();
        String text = text(progress.phase(), progress.detail(), nowNs);
        if (terminal.errIsTerminal()) {
            // A line that wraps cannot be rewritten.
            int room = (terminal.columns() > 0 ? terminal.columns() : COLUMNS_DEFAULT) - 1;
            draw(text.substring(0, Math.min(text.length(), room)));
        } else if (nowNs - loggedNs >= LOG_INTERVAL_NS) {
            loggedNs = nowNs;
            terminal.note(text);
        }
    }

    synchronized void note(String line) {
        draw("");
        terminal.note(line);
    }

    synchronized void hide(boolean hide) {
        hidden = hide;
        draw("");
    }

    private void draw(String text) {
        if (terminal.errIsTerminal()) {
            terminal.err().print("\r\u001b[K" + text);
            terminal.err().flush();
        }
    }

    static String text(Progress.Phase phase, String detail, long nowNs) {
        var text = new StringBuilder(phase.name());
        double seconds = Math.max(1, nowNs - phase.beganNs()) / 1e9;
        long bytes = phase.bytes().sum();
        double share =
                phase.total() == 0 ? 0 : Math.min(1, (double) phase.done().sum() / phase.total());
        if (phase.total() > 0) {
            text.append("  ").append((int) (share * 100)).append('%');
        }
        if (bytes > 0) {
            text.append("  ")
                    .append(Words.bytes(bytes))
                    .append("  ")
                    .append(Words.bytes((long) (bytes / seconds)))
                    .append("/s");
        }
        if (share > 0 && seconds >= 1) {
            text.append("  ETA ").append(Words.duration(seconds / share - seconds));
        }
        return detail.isEmpty() ? text.toString() : text + ": " + detail;
    }
}
