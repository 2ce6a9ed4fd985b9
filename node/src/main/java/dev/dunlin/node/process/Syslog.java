// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import ch.qos.logback.classic.spi.ILoggingEvent;
import dev.dunlin.formats.memory.UnixDatagrams;
import dev.dunlin.node.config.ProcessDirectives;
import dev.dunlin.node.config.Settings;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/// Sends the log to the machine's syslog, in the form that the C library uses (RFC 3164).
///
/// A syslog that hangs must not stop a node. So lines that it does not take are dropped, and it is told later how many.
///
/// Thread: one at a time, see [ProcessLog].
final class Syslog {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("MMM ppd HH:mm:ss", Locale.US)
                    .withZone(ZoneId.systemDefault());
    private static final int USER = 1;
    private static final int LOCAL_0 = 16;

    /// The kernel's queue may hold as few as ten lines, so even a healthy syslog needs a moment after a burst.
    private static final long WAIT_MS = 10;

    private final String socket;
    private final String tag;
    private final int facility;
    private long dropped;

    Syslog(Settings settings) {
        socket = settings.get(ProcessDirectives.SYSLOG_SOCKET);
        tag =
                settings.get(ProcessDirectives.SYSLOG_IDENT)
                        + "["
                        + ProcessHandle.current().pid()
                        + "]";
        String name = settings.get(ProcessDirectives.SYSLOG_FACILITY);
        facility =
                name.equals("user")
                        ? USER
                        : LOCAL_0 + Integer.parseInt(name.substring("local".length()));
    }

    /// {@return whether syslog took the line}
    boolean write(ILoggingEvent event) {
        if (dropped > 0
                && send(
                        Severity.WARNING,
                        event.getInstant(),
                        "lines were dropped count=" + dropped,
                        0)) {
            dropped = 0;
        }
        var cause = event.getThrowableProxy();
        String text =
                "["
                        + event.getThreadName()
                        + "] "
                        + event.getFormattedMessage()
                        + (cause == null
                                ? ""
                                : ": " + cause.getClassName() + ": " + cause.getMessage());
        if (dropped > 0
                || !send(Severity.of(event.getLevel()), event.getInstant(), text, WAIT_MS)) {
            dropped++;
        }
        return dropped == 0;
    }

    private boolean send(Severity severity, Instant time, String text, long waitMs) {
        int priority = facility * 8 + severity.syslog();
        return UnixDatagrams.send(
                socket,
                "<"
                        + priority
                        + ">"
                        + TIME.format(time)
                        + " "
                        + tag
                        + ": "
                        + LogFormat.oneLine(text),
                waitMs);
    }
}
