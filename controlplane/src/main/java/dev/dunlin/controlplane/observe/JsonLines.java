// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.observe;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.time.Instant;

/// Writes each event of the log as one line of JSON, with the fields and levels of a node's log.
public final class JsonLines extends LayoutBase<ILoggingEvent> {
    @Override
    public String doLayout(ILoggingEvent event) {
        String logger = event.getLoggerName();
        var line =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("timestamp", Instant.ofEpochMilli(event.getTimeStamp()).toString())
                        .put("level", word(event.getLevel()))
                        .put("pid", ProcessHandle.current().pid())
                        .put("thread", event.getThreadName())
                        .put("logger", logger.substring(logger.lastIndexOf('.') + 1))
                        .put("message", event.getFormattedMessage());
        if (event.getThrowableProxy() != null) {
            line.put("exception", ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
        return line + "\n";
    }

    private static String word(Level level) {
        return switch (level.toInt()) {
            case Level.ERROR_INT -> "error";
            case Level.WARN_INT -> "warning";
            case Level.INFO_INT -> "notice";
            case Level.DEBUG_INT -> "verbose";
            default -> "debug";
        };
    }
}
