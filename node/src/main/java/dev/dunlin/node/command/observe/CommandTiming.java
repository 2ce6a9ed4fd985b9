// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.observe;

import dev.dunlin.node.acl.UserStats;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.observe.Observation;
import dev.dunlin.node.resp.ReplyWriter;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Measures how long commands take, for the times of commands and users in INFO, the histograms, the slow log and the latency events.
///
/// Reading the clock before and after each command would cost more than many a command does. So commands that take time only
/// for the bytes that they move (FAST ones, and SET) share one reading with their neighbours in the batch, and the time is
/// divided among them by those bytes. If such a group was slow, the command that moved the most bytes is taken for the slow one.
/// All other commands are timed alone. So is every command of a transaction, and every command while
/// `slowlog-log-slower-than` is less than a millisecond.
///
/// ```
/// batch    GET  GET  SET  KEYS  GET  GET
/// clock  |              |     |          |
/// ```
///
/// One command's end is usually the next one's start. Work in between that belongs to neither must call [#pause]: parsing a
/// pipeline, queueing, and refusing. A script's own code runs between its commands, so each of those starts with a new reading.
///
/// It also passes times and bytes on to [CommandLogs] and [CommandLoad]. While HOTKEYS is active, every command is timed alone.
///
/// Commands that run outside of a batch, such as those of a primary, are not timed.
///
/// Thread: owned by the node's loop.
public final class CommandTiming {
    /// How many commands may share one reading of the clock.
    private static final int GROUP_MAX = 16;

    /// A command in a group gets one share of the time, and one more for each KiB that it moves.
    private static final int SHARE_BYTES = 1024;

    /// If `slowlog-log-slower-than` is below this, in microseconds, every command is timed alone.
    private static final long EXACT_BELOW_US = 1000;

    private final Settings settings;
    private final Observation observation;
    private final LongSupplier clockNs;
    private final CommandLogs logs;
    private final CommandLoad load;
    private final CommandGroup group = new CommandGroup(GROUP_MAX);
    private final Args heaviest;

    private boolean inBatch;

    /// When the open group, or else the next command, began; not valid while `paused`.
    private long markNs;

    private boolean paused;
    private @Nullable Command heaviestCommand;
    private @Nullable Client heaviestClient;
    private long heaviestBytes;

    // Derived from the settings.
    private int settingsSeen = -1;
    private long latencyNs = Long.MAX_VALUE;
    private boolean exact;
    private boolean tracking;

    /// @param heaviest used only by this class, for the arguments of the command in a group that moved the most bytes
    /// @param spare used only by [CommandLoad]
    public CommandTiming(
            Settings settings,
            Observation observation,
            LongSupplier clockNs,
            Args heaviest,
            Args spare) {
        this.settings = settings;
        this.observation = observation;
        this.clockNs = clockNs;
        this.logs = new CommandLogs(settings, observation);
        this.load = new CommandLoad(observation, GROUP_MAX, spare);
        this.heaviest = heaviest;
    }

    /// Called when a batch of commands begins.
    public void batchStarted(long nowNs) {
        inBatch = true;
        markNs = nowNs;
        paused = false;
        group.clear();
        heaviestBytes = -1;
        if (settingsSeen != settings.changes()) {
            readSettings();
        }
        load.refresh();
    }

    private void readSettings() {
        settingsSeen = settings.changes();
        logs.readSettings();
        load.readSettings(settings);
        long slowUs = settings.get(Directives.SLOWLOG_SLOWER_THAN);
        long latencyMs = settings.get(Directives.LATENCY_MONITOR_THRESHOLD);
        latencyNs = latencyMs == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(latencyMs);
        exact = slowUs >= 0 && slowUs < EXACT_BELOW_US;
        tracking = settings.get(Directives.LATENCY_TRACKING);
    }

    /// Called when the arguments of the commands that have run are about to be released.
    public void groupEnded(long unixMs) {
        endGroup(unixMs);
    }

    /// Called when the requests of a batch have been parsed. A single one is charged for that, which saves a reading of the clock.
    public void parsed(int requests, long unixMs) {
        if (requests > 1) {
            pause(unixMs);
        }
    }

    /// Charges no command for the time from now until the next one begins. A script or EXEC that is running still includes it.
    public void pause(long unixMs) {
        if (inBatch) {
            endGroup(unixMs);
            paused = true;
        }
    }

    /// Called when a batch has ended. Commands that run after it are not timed.
    public void batchEnded() {
        inBatch = false;
    }

    /// Called when a command begins.
    ///
    /// @param alone whether the command must be timed alone
    /// @return the `startNs` for [#ended]
    public long starting(Client client, Command command, boolean alone, long unixMs) {
        if (!inBatch) {
            return 0;
        }
        if (!sharesClock(command, alone)) {
            endGroup(unixMs);
        }
        if (paused || client.isScript()) {
            paused = false;
            markNs = clockNs.getAsLong();
        }
        return markNs;
    }

    private boolean sharesClock(Command command, boolean alone) {
        return command.isShort() && !alone && !exact && !load.countsKeys();
    }

    /// Called when a command has ended.
    ///
    /// @param complete false when it will run again; its bytes count only the last time
    /// @param startNs what [#starting] returned
    /// @param mark position in `reply` where its reply begins
    public void ended(
            Client client,
            UserStats user,
            Command command,
            Args args,
            boolean alone,
            boolean complete,
            long startNs,
            ReplyWriter reply,
            long mark,
            long unixMs) {
        long sent = reply.takeSentBytes();
        if (!inBatch) {
            return;
        }
        // When the reply has filled a buffer, the difference is much larger than its size.
        long bytes = sent + reply.mark() - mark + args.span();
        if (logs.mayBeLarge(bytes, args.count()) && complete) {
            logs.addLarge(client, command, args, sent + reply.bytesSince(mark), unixMs);
        }
        if (!sharesClock(command, alone)) {
            markNs = clockNs.getAsLong();
            paused = false;
            long spentNs = Math.max(0, markNs - startNs);
            command.countNanos(spentNs, 1, tracking);
            if (!alone) {
                // The time of a script or EXEC includes that of its commands.
                user.countNanos(spentNs);
                observation.loop().commandsRan(spentNs);
            }
            if (settingsSeen != settings.changes()) {
                // As in Redis, a new threshold already applies to the CONFIG SET that sets it.
                readSettings();
            }
            note(client, command, args, spentNs, unixMs);
            load.add(client, command, args, complete, spentNs, sent + reply.bytesSince(mark));
            // The command may have been one that turns counting on or off.
            load.refresh();
            return;
        }
        if (load.countsSlots()) {
            load.addToGroup(command, args, sent + reply.bytesSince(mark));
        }
        long shares = bytes < SHARE_BYTES ? 1 : shares(args, sent + reply.bytesSince(mark));
        group.add(command, user, shares);
        if (bytes > heaviestBytes) {
            heaviestBytes = bytes;
            heaviestCommand = command;
            heaviestClient = client;
            heaviest.bind(args);
        }
        if (group.size() == GROUP_MAX) {
            endGroup(unixMs);
        }
    }

    private static long shares(Args args, long replyBytes) {
        return 1 + (CommandLogs.requestBytes(args) + replyBytes) / SHARE_BYTES;
    }

    private void endGroup(long unixMs) {
        if (group.size() == 0) {
            return;
        }
        long now = clockNs.getAsLong();
        long spentNs = Math.max(0, now - markNs);
        load.groupEnded(spentNs / group.size());
        observation.loop().commandsRan(spentNs);
        group.charge(spentNs, tracking);
        Command slowest = heaviestCommand;
        Client client = heaviestClient;
        if (slowest != null && client != null) {
            note(client, slowest, heaviest, spentNs, unixMs);
        }
        markNs = now;
        group.clear();
        heaviestBytes = -1;
    }

    private void note(Client client, Command command, Args args, long spentNs, long unixMs) {
        if (spentNs >= latencyNs) {
            observation
                    .latency()
                    .add(
                            command.has(Flag.FAST) ? "fast-command" : "command",
                            unixMs / 1000,
                            TimeUnit.NANOSECONDS.toMillis(spentNs));
        }
        logs.addSlow(client, command, args, spentNs, unixMs);
    }
}
