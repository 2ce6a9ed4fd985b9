// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.observe;

import dev.dunlin.formats.number.Decimal;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.observe.HotKeySession;
import dev.dunlin.node.observe.Observation;
import dev.dunlin.node.observe.SlotCounters;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Attributes the time and the bytes of commands to their slots ([SlotCounters]) and keys ([HotKeySession]). [CommandTiming] calls it.
///
/// A script counts as one command. The commands of a transaction count one by one.
///
/// Thread: owned by the node's loop.
final class CommandLoad {
    /// Longer names of hot keys are cut.
    private static final int NAME_BYTES_MAX = 1024;

    /// `*N`, `$N` and three line ends.
    private static final int FRAME_BYTES = 10;

    private static final int NO_SLOT = -1;

    private final Observation observation;
    private final SlotCounters slotCounters;
    private final Args keysOf;
    private final IntConsumer keyFinder = this::findKey;
    private final IntConsumer keyCounter = this::countKey;
    private final Supplier<String> keyName = this::keyName;

    // For each command of a group whose time is not known yet.
    private final int[] slots;
    private final long[] bytesIn;
    private final long[] bytesOut;
    private int grouped;

    private boolean clustered;
    private boolean slotsByDirective;
    private boolean countsSlots;

    /// Null unless a session is active.
    private @Nullable HotKeySession session;

    // About the command whose keys are being visited.
    private int key;
    private int keys;
    private long nanosecondsOfKey;
    private long bytesOfKey;

    /// @param keysOf used only by this class
    CommandLoad(Observation observation, int groupMax, Args keysOf) {
        this.observation = observation;
        this.slotCounters = observation.slotCounters();
        this.keysOf = keysOf;
        slots = new int[groupMax];
        bytesIn = new long[groupMax];
        bytesOut = new long[groupMax];
    }

    void readSettings(Settings settings) {
        clustered = settings.get(Directives.CLUSTER_ENABLED);
        slotsByDirective = !settings.get(Directives.CLUSTER_SLOT_STATS).isEmpty();
    }

    /// Finds out what is to be counted from now on. Call it only between groups.
    void refresh() {
        grouped = 0;
        countsSlots = clustered && (slotsByDirective || slotCounters.isRequested());
        HotKeySession latest = observation.hotKeys();
        session = latest != null && latest.isActive() ? latest : null;
    }

    boolean countsSlots() {
        return countsSlots;
    }

    /// {@return whether keys are counted, which needs the time of each single command}
    boolean countsKeys() {
        return session != null;
    }

    /// Notes a command whose time is known only at [#groupEnded].
    void addToGroup(Command command, Args args, long replyBytes) {
        int slot = slotOf(command, args);
        if (slot != NO_SLOT) {
            slots[grouped] = slot;
            // The lengths of all arguments but the first lie between the arguments, so they need
            // not be added up.
            bytesIn[grouped] =
                    args.span()
                            + FRAME_BYTES
                            + (args.count() > 9 ? Decimal.length(args.count()) - 1 : 0)
                            + (args.bytes(0) > 9 ? 1 : 0);
            bytesOut[grouped++] = replyBytes;
        }
    }

    void groupEnded(long eachNs) {
        for (int i = 0; i < grouped; i++) {
            slotCounters.add(slots[i], eachNs, bytesIn[i], bytesOut[i]);
        }
        grouped = 0;
    }

    /// Counts a command that was timed alone.
    ///
    /// @param complete false when it will run again
    void add(
            Client client,
            Command command,
            Args args,
            boolean complete,
            long spentNs,
            long replyBytes) {
        if (!(countsSlots || countsKeys()) || client.isScript() || command.isExec()) {
            return;
        }
        int slot = slotOf(command, args);
        long requestBytes = complete ? CommandLogs.requestBytes(args) : 0;
        if (countsSlots && slot != NO_SLOT) {
            slotCounters.add(slot, spentNs, requestBytes, replyBytes);
        }
        if (session != null
                && session.addCommand(slot, spentNs, requestBytes + replyBytes)
                && findKeys(command, args) > 0) {
            nanosecondsOfKey = spentNs / keys;
            bytesOfKey = (requestBytes + replyBytes) / keys;
            keysOf.bind(args);
            command.forEachKey(args, keyCounter);
        }
    }

    private int slotOf(Command command, Args args) {
        int first = command.firstKey();
        if (first > 0 && first < args.count()) {
            return args.slot(first);
        }
        return findKeys(command, args) > 0 ? args.slot(key) : NO_SLOT;
    }

    /// {@return how many keys the command has} It leaves the position of one of them in `key`.
    private int findKeys(Command command, Args args) {
        keys = 0;
        command.forEachKey(args, keyFinder);
        return keys;
    }

    private void findKey(int position) {
        key = position;
        keys++;
    }

    private void countKey(int position) {
        key = position;
        Objects.requireNonNull(session)
                .addKey(keysOf.hash(position), nanosecondsOfKey, bytesOfKey, keyName);
    }

    private String keyName() {
        return keysOf.bytesAsText(key, NAME_BYTES_MAX);
    }
}
