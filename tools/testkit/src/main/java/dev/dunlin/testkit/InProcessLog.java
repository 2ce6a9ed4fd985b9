// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes on what the nodes inside this process log. It is loaded only in modules that have Logback.
final class InProcessLog extends AppenderBase<ILoggingEvent> {
    private static final Pattern OF_A_NODE =
            Pattern.compile("dev\\.dunlin\\.(node|clusterbus|store|formats|lua|base)\\..*");

    private final Consumer<String> lines;

    private InProcessLog(Consumer<String> lines) {
        this.lines = lines;
    }

    static void install(Consumer<String> lines) {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext loggers) {
            var appender = new InProcessLog(lines);
            appender.setContext(loggers);
            appender.start();
            loggers.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (OF_A_NODE.matcher(event.getLoggerName()).matches()) {
            IThrowableProxy cause = event.getThrowableProxy();
            lines.accept(
                    "%s %s [%s] %s%s"
                            .formatted(
                                    event.getInstant(),
                                    event.getLevel(),
                                    event.getThreadName(),
                                    event.getFormattedMessage(),
                                    cause == null
                                            ? ""
                                            : ": "
                                                    + cause.getClassName()
                                                    + ": "
                                                    + cause.getMessage()));
        }
    }
}
