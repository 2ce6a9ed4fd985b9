// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import ch.qos.logback.classic.Level;
import java.util.Locale;
import java.util.stream.Stream;

/// A level of the log, as Redis, Logback and syslog call it.
enum Severity {
    DEBUG(Level.TRACE_INT, 7),
    VERBOSE(Level.DEBUG_INT, 6),
    NOTICE(Level.INFO_INT, 5),
    WARNING(Level.WARN_INT, 4),
    ERROR(Level.ERROR_INT, 3);

    private final int logback;
    private final int syslog;

    Severity(int logback, int syslog) {
        this.logback = logback;
        this.syslog = syslog;
    }

    static Severity of(Level level) {
        return Stream.of(values())
                .filter(each -> each.logback == level.toInt())
                .findFirst()
                .orElseThrow();
    }

    /// {@return the level that a value of `loglevel` stands for}
    static Level threshold(String word) {
        return word.equals("nothing")
                ? Level.OFF
                : Level.toLevel(valueOf(word.toUpperCase(Locale.ROOT)).logback);
    }

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    int syslog() {
        return syslog;
    }
}
