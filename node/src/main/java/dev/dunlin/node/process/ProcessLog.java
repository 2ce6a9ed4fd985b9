// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import dev.dunlin.base.file.DataFiles;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.ProcessDirectives;
import dev.dunlin.node.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The log of the process: text on the standard output, until directives say otherwise.
///
/// A line is written before the call that logs it returns, so the last lines before an exit are not
/// lost.
///
/// Thread: any. Logback lets one thread at a time write.
public final class ProcessLog extends AppenderBase<ILoggingEvent> {
    private static final String NAME = "dunlin-process";
    private static final ThreadLocal<@Nullable Muting> MUTED = new InheritableThreadLocal<>();

    private record Muting(String prefix, AtomicBoolean active) {}

    private final LoggerContext loggers;

    private volatile LogFormat format = LogFormat.DEFAULT;
    private volatile @Nullable LogFile file;
    private volatile @Nullable Syslog syslog;
    private boolean syslogFailed;

    private ProcessLog(LoggerContext loggers) {
        this.loggers = loggers;
    }

    /// Makes this the log of all loggers.
    public static void install(LoggerContext loggers) {
        var log = new ProcessLog(loggers);
        log.setContext(loggers);
        log.setName(NAME);
        log.start();
        log.level(Level.INFO);
        loggers.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(log);
    }

    /// {@return the log, or nothing if a Logback configuration has replaced it}
    public static Optional<ProcessLog> installed() {
        return LoggerFactory.getILoggerFactory() instanceof LoggerContext all
                        && all.getLogger(Logger.ROOT_LOGGER_NAME).getAppender(NAME)
                                instanceof ProcessLog log
                ? Optional.of(log)
                : Optional.empty();
    }

    /// Suppresses everything but errors for this thread, and for all threads that descend from it
    /// from now on. Errors become warnings that begin with `prefix`.
    ///
    /// @return what ends this
    public static Runnable mute(String prefix) {
        var muted = new AtomicBoolean(true);
        MUTED.set(new Muting(prefix, muted));
        return () -> muted.set(false);
    }

    /// Obeys all directives about the log.
    ///
    /// @throws IOException when its file cannot be written
    public void open(Settings settings) throws IOException {
        change(settings);
        if (settings.get(ProcessDirectives.SYSLOG_ENABLED)) {
            syslog = new Syslog(settings);
        }
        String path = settings.get(ProcessDirectives.LOG_FILE);
        if (!path.isEmpty()) {
            file =
                    new LogFile(
                            DataFiles.createDirectories(Path.of(settings.get(Directives.DIR)))
                                    .resolve(path));
        }
    }

    /// Obeys those that CONFIG SET changes.
    public void change(Settings settings) {
        format =
                new LogFormat(
                        settings.get(ProcessDirectives.LOG_FORMAT),
                        settings.get(ProcessDirectives.LOG_TIMESTAMP_FORMAT));
        level(Severity.threshold(settings.get(ProcessDirectives.LOG_LEVEL)));
    }

    /// {@return whether the log is only text on the standard output, whose reader sees the error output too}
    public boolean isConsole() {
        return file == null && syslog == null && format.isText();
    }

    private void level(Level level) {
        loggers.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(level);
        loggers.getLogger("io.netty")
                .setLevel(level.isGreaterOrEqual(Level.WARN) ? level : Level.WARN);
    }

    @Override
    protected void append(ILoggingEvent event) {
        Muting muting = MUTED.get();
        if (muting == null || !muting.active().get()) {
            publish(event);
        } else if (event.getLevel().isGreaterOrEqual(Level.ERROR)) {
            publish(
                    new LoggingEvent(
                            NAME,
                            loggers.getLogger(event.getLoggerName()),
                            Level.WARN,
                            muting.prefix() + event.getFormattedMessage(),
                            event.getThrowableProxy() instanceof ThrowableProxy cause
                                    ? cause.getThrowable()
                                    : null,
                            null));
        }
    }

    private void publish(ILoggingEvent event) {
        write(event);
        Syslog also = syslog;
        if (also != null && !also.write(event) && !syslogFailed) {
            syslogFailed = true;
            // Logback ignores what is logged from within an appender.
            write(
                    new LoggingEvent(
                            NAME,
                            loggers.getLogger(Syslog.class),
                            Level.WARN,
                            "syslog does not accept log lines; check that it is running and listens on syslog-socket",
                            null,
                            null));
        }
    }

    private void write(ILoggingEvent event) {
        byte[] line = format.line(event).getBytes(UTF_8);
        LogFile to = file;
        if (to == null) {
            System.out.writeBytes(line);
            System.out.flush();
        } else {
            to.write(line);
        }
    }
}
