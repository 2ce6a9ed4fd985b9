// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import static java.util.stream.Collectors.joining;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import org.slf4j.LoggerFactory;

/// Keeps the first ERROR that a node logs, so that it fails the series that caused it. Other lines are not logged
/// meanwhile, because a long run would write millions.
///
/// Thread: any.
final class LoggedErrors extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Level levelBefore = root.getLevel();
    private volatile String first = "";

    LoggedErrors() {
        setContext(root.getLoggerContext());
        start();
        root.addAppender(this);
        root.setLevel(Level.ERROR);
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (first.isEmpty() && event.getLevel().isGreaterOrEqual(Level.ERROR)) {
            IThrowableProxy cause = event.getThrowableProxy();
            while (cause != null && cause.getCause() != null) {
                cause = cause.getCause();
            }
            first =
                    event.getFormattedMessage()
                            + "\n"
                            + ThrowableProxyUtil.asString(cause)
                                    .lines()
                                    .limit(15)
                                    .collect(joining("\n"));
        }
    }

    /// {@return the error, or an empty text}
    String first() {
        return first;
    }

    @Override
    public void close() {
        root.setLevel(levelBefore);
        root.detachAppender(this);
    }
}
