// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.audit;

import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.ProcessDirectives;
import dev.dunlin.node.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The audit log of a node. It dates records and passes them to the [AuditWriter], and never waits for the disk.
///
/// Thread: owned by the node's loop, except for [#open] and [#close].
public final class AuditLog {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final long WARNING_PAUSE_MS = 60_000;

    private final @Nullable AuditWriter writer;
    private final InstantSource clock;
    private final RepeatRules repeats = new RepeatRules();

    /// Null unless logins are recorded. They have a limit of their own, so that they crowd out no failure.
    private final @Nullable RepeatRules logins;

    private long droppedAtWarning;
    private long nextWarningMs = Long.MIN_VALUE;

    private AuditLog(@Nullable AuditWriter writer, InstantSource clock, boolean recordsLogins) {
        this.logins = recordsLogins ? new RepeatRules() : null;
        this.writer = writer;
        this.clock = clock;
    }

    /// {@return a log that records nothing}
    public static AuditLog off() {
        return new AuditLog(null, InstantSource.system(), false);
    }

    /// {@return the log that `audit-logfile` names}
    ///
    /// @throws IOException when its file cannot be written
    public static AuditLog open(Settings settings, InstantSource clock) throws IOException {
        String name = settings.get(ProcessDirectives.AUDIT_LOG_FILE);
        if (name.isEmpty()) {
            return off();
        }
        var writer =
                new AuditWriter(
                        AuditOutput.open(name, Path.of(settings.get(Directives.DIR))), clock);
        writer.start();
        return new AuditLog(writer, clock, settings.get(ProcessDirectives.AUDIT_LOGINS));
    }

    /// {@return whether records are written} If not, callers need not build them.
    public boolean isOn() {
        return writer != null;
    }

    public void add(AuditRecord record) {
        if (writer != null) {
            writer.offer(record.line(clock.instant()));
        }
    }

    /// Counts a failure. {@return whether the caller should add its record}
    public boolean admit(FailureSource source, long steadyMs) {
        return repeats.admit(source, steadyMs);
    }

    public boolean recordsLogins() {
        return logins != null;
    }

    /// Same as [#admit] for a successful login.
    public boolean admitLogin(FailureSource source, long steadyMs) {
        return logins != null && logins.admit(source, steadyMs);
    }

    /// {@return how many records were lost since the start, because the output was too slow or has failed}
    public long dropped() {
        return writer == null ? 0 : writer.dropped();
    }

    public void tick(long steadyMs) {
        if (repeats.isPeriodOver(steadyMs)) {
            addSuppressed(repeats);
        }
        if (logins != null && logins.isPeriodOver(steadyMs)) {
            addSuppressed(logins);
        }
        if (dropped() > droppedAtWarning && steadyMs >= nextWarningMs) {
            droppedAtWarning = dropped();
            nextWarningMs = steadyMs + WARNING_PAUSE_MS;
            LOG.warn(
                    "audit records dropped; check the disk of audit-logfile total={}",
                    droppedAtWarning);
        }
    }

    /// Adds a record for each source whose failures or logins were only counted.
    public void addSuppressed() {
        addSuppressed(repeats);
        if (logins != null) {
            addSuppressed(logins);
        }
    }

    private void addSuppressed(RepeatRules counted) {
        counted.endPeriod()
                .forEach((source, count) ->
                        add(
                                new AuditRecord("suppressed")
                                        .text("of", source.event())
                                        .text("user", source.user())
                                        .text("host", source.host())
                                        .text("command", source.command())
                                        .number("count", count)));
    }

    /// Writes the records that wait. Any thread but the loop.
    public void close() {
        if (writer != null) {
            writer.close();
        }
    }
}
