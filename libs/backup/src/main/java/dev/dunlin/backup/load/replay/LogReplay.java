// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.replay;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.load.model.LaterWrite;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.load.write.Output;
import dev.dunlin.backup.load.write.TargetFlushes;
import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.log.LogRecord;
import dev.dunlin.backup.log.LoggedCommand;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.rdb.ValueCommands;
import dev.dunlin.formats.replication.ValkeyJsonRules;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Decides what becomes of each command of an append-only file or a replication stream.
///
/// Thread: that of its input.
public final class LogReplay {
    private static final Set<String> SENT_BY_EXPIRY = Set.of("DEL", "UNLINK", "HDEL");
    private static final Set<String> SCRIPTS = Set.of("EVAL", "EVALSHA", "FCALL");

    private static final String SNAPSHOT_INSTEAD =
            "import a snapshot instead: an RDB file, the append-only file right after BGREWRITEAOF with 'aof-use-rdb-preamble yes', or --from without --follow";

    private static final String OTHER_KEYS =
            "would also affect keys that did not come from this source";

    /// The commands that may become several.
    private static final Set<String> SPLIT = Set.of("DEL", "UNLINK", "MSET", "MSETNX", "JSON.MSET");

    private final Pass pass;
    private final Input input;
    private final Output out;
    private final LoggedTransaction transaction;
    private int database;
    private boolean ofValkey;
    private boolean onlyCounts;
    private @Nullable EarlierValues earlier;

    // Of the present command. It does not count if all its keys are in slots that are not loaded.
    private int keysTaken;
    private int keysElsewhere;

    LogReplay(Pass pass, Input input, Output out) {
        this.pass = pass;
        this.input = input;
        this.out = out;
        this.transaction = new LoggedTransaction(pass, out);
        this.database = pass.database(0);
    }

    public void select(int ofSource) {
        database = pass.database(ofSource);
    }

    /// Says that the result of this input may differ from that on its source.
    void lose(OmissionKind kind) {
        pass.tally().losses().add(kind, input.name());
    }

    /// Says that Valkey has written the log.
    void ofValkey() {
        ofValkey = true;
    }

    /// Says that the output gets no writes of keys, because a temporary node will replay them. It still gets the functions.
    public void onlyCountWrites() {
        onlyCounts = true;
    }

    public void savingIn(@Nullable EarlierValues values) {
        earlier = values;
    }

    /// Says that the next write changes this key, and is to be undone.
    public void saveForUndo(int ofDatabase, byte[] key) throws IOException {
        if (earlier != null && input.slots().contains(Slot.ofKey(key))) {
            earlier.save(ofDatabase, key);
        }
    }

    /// Says that a write which is not undone changes this key.
    public void noteLaterWrite(int ofDatabase, byte[] key, LaterWrite when) throws IOException {
        if (earlier != null && input.slots().contains(Slot.ofKey(key))) {
            earlier.noteWrite(ofDatabase, key, when);
        }
    }

    /// Same for a flush.
    ///
    /// @param ofDatabase may be [Output#ALL_DATABASES]
    public void noteLaterFlush(SlotSet slots, int ofDatabase, LaterWrite when) {
        if (earlier != null) {
            earlier.noteFlush(slots, ofDatabase, when);
        }
    }

    void beginTransaction() {
        transaction.begin();
    }

    void endTransaction() throws IOException {
        transaction.end();
    }

    void accept(LogRecord record) throws IOException {
        if (record.transaction()) {
            beginTransaction();
        }
        for (List<byte[]> command : record.commands()) {
            accept(command);
        }
        if (record.transaction()) {
            endTransaction();
        }
    }

    /// Deletes the keys of some slots, as FLUSHALL or FLUSHDB on their shard did.
    ///
    /// @param all whether in all databases, or only in the selected one
    /// @param undone whether this flush is to be undone
    public void clear(SlotSet slots, boolean all, boolean undone) throws IOException {
        if (earlier != null) {
            earlier.flush(slots, all ? Output.ALL_DATABASES : database, undone);
        } else if (all || database != Pass.LEFT_OUT) {
            pass.tally().commands().increment();
            transaction.flush();
            out.clear(slots, all ? Output.ALL_DATABASES : database);
        }
    }

    public void accept(List<byte[]> command) throws IOException {
        String name = CommandText.name(command);
        try {
            switch (LoggedCommand.of(name, command)) {
                case NOTHING -> {}
                case SELECT -> select(Integer.parseUnsignedInt(CommandText.word(command, 1)));
                default -> {
                    keysTaken = 0;
                    keysElsewhere = 0;
                    write(name, command);
                    if (keysTaken > 0 || keysElsewhere == 0) {
                        count(name);
                    }
                }
            }
        } catch (NumberFormatException _) {
            throw refused(command, "lacks a number");
        }
    }

    private void count(String name) {
        pass.tally().commands().increment();
        if (!SENT_BY_EXPIRY.contains(name)) {
            pass.tally().ofClients().increment();
        }
    }

    private void write(String name, List<byte[]> command) throws IOException {
        LoggedCommand meaning = LoggedCommand.of(name, command);
        if (onlyCounts && meaning != LoggedCommand.FUNCTION) {
            return;
        }
        if (pass.options().database() != null && crossesDatabases(name, command)) {
            throw refused(command, "involves another database than that of --database");
        }
        if (TargetFlushes.COMMANDS.contains(name) || SCRIPTS.contains(name)) {
            pass.tally().mayFlush().increment();
        }
        switch (meaning) {
            case SCRIPT -> {
                if (CommandText.word(command, 1).equals("LOAD")) {
                    sendToAll(0, command);
                }
            }
            case FUNCTION -> {
                if (pass.options().takesFunctions()) {
                    sendToAll(0, CommandText.repeatable(command));
                }
            }
            case SLOTS -> clearSlots(command);
            case ALL_DATABASES -> wholeDatabase(0, command);
            default -> {
                if (database == Pass.LEFT_OUT) {
                    pass.tally().skipped().increment();
                } else if (pass.options().accepts(OmissionKind.MODULE_KEYS)
                        && name.contains(".")
                        && !pass.target().hasCommand(name)) {
                    pass.tally().skipped().increment();
                    pass.tally()
                            .omissions()
                            .add(
                                    OmissionKind.MODULE_KEYS,
                                    "commands that begin with "
                                            + CommandText.shown(
                                                    name.substring(0, name.indexOf('.') + 1)
                                                            .getBytes(ISO_8859_1)),
                                    CommandText.shown(command));
                } else if (ofValkey && name.startsWith("JSON.")) {
                    jsonOfValkey(name, command);
                } else if (meaning == LoggedCommand.DATABASE) {
                    wholeDatabase(database, command);
                } else if (SPLIT.contains(name)) {
                    transaction.begin();
                    inDatabase(name, command);
                    transaction.end();
                } else {
                    inDatabase(name, command);
                }
            }
        }
    }

    private void inDatabase(String name, List<byte[]> command) throws IOException {
        switch (name) {
            case "RESTORE-ASKING" ->
                    inDatabase(
                            "RESTORE",
                            ValueCommands.words("RESTORE", command.subList(1, command.size())));
            // The name may have been corrected.
            case "XGROUP" ->
                    onKeys(name, ValueCommands.words(name, command.subList(1, command.size())));
            case "DEL", "UNLINK" -> {
                for (byte[] key : command.subList(1, command.size())) {
                    send(key, List.of(command.getFirst(), key));
                }
            }
            case "MSET", "MSETNX" -> {
                for (int i = 1; i + 1 < command.size(); i += 2) {
                    send(command.get(i), ValueCommands.words("SET", command.subList(i, i + 2)));
                }
            }
            case "JSON.MSET" -> setDocuments(command);
            default -> onKeys(name, command);
        }
    }

    private void onKeys(String name, List<byte[]> command) throws IOException {
        List<byte[]> keys = pass.target().keys(name, command);
        if (keys.isEmpty()) {
            throw refused(command, "names no key");
        }
        SlotSet used = UsedSlots.of(command, keys);
        if (!used.isEmpty()) {
            requireCrossSlot(command, used);
        }

        send(keys.getFirst(), command);
    }

    /// The paths of one key stay in one command, because separate commands could select other nodes.
    private void setDocuments(List<byte[]> command) throws IOException {
        Map<Integer, List<byte[]>> bySlot = new LinkedHashMap<>();
        for (int i = 1; i + 2 < command.size(); i += 3) {
            bySlot.computeIfAbsent(
                            Slot.ofKey(command.get(i)), _ -> new ArrayList<>(command.subList(0, 1)))
                    .addAll(command.subList(i, i + 3));
        }
        for (List<byte[]> part : bySlot.values()) {
            send(part.get(1), part);
        }
    }

    private void jsonOfValkey(String name, List<byte[]> command) throws IOException {
        IntFunction<String> word = at -> new String(command.get(at), ISO_8859_1);
        String refusal = ValkeyJsonRules.refusal(command.size(), word);
        if (refusal != null) {
            throw refused(command, refusal);
        }
        transaction.begin();
        inDatabase(name, command);
        for (int key : ValkeyJsonRules.keysLosingTtl(command.size(), word)) {
            send(command.get(key), ValueCommands.words("PERSIST", command.get(key)));
        }
        transaction.end();
    }

    private void clearSlots(List<byte[]> command) throws IOException {
        if (pass.options().merges()) {
            throw refused(command, OTHER_KEYS);
        }
        LoggedCommand.Cleared keys;
        try {
            keys = LoggedCommand.cleared(command);
        } catch (IllegalArgumentException _) {
            throw refused(command, "lacks a number");
        }
        SlotSet slots = keys.slots().intersect(input.slots());
        boolean all = keys.database() < 0;
        if (!slots.isEmpty() && (all || pass.database(keys.database()) != Pass.LEFT_OUT)) {
            transaction.flush();
            out.clear(slots, all ? Output.ALL_DATABASES : pass.database(keys.database()));
        }
    }

    private void requireCrossSlot(List<byte[]> command, SlotSet used) throws IOException {
        pass.tally().crossSlot().increment();
        SlotSet taken = pass.target().taken(used);
        if (taken.isEmpty() || (taken.equals(used) && pass.target().allowsCrossSlot())) {
            return;
        }
        if (pass.log() == Pass.Log.HIDDEN) {
            throw new NeedsStaging(
                    CommandText.shown(command) + " of the log uses keys of different slots");
        }
        throw new BackupException(
                BackupException.Kind.PRECONDITION,
                CommandText.shown(command)
                        + " of "
                        + input.name()
                        + " has keys in different slots, which the target does not allow",
                Advice.of(
                        "import into one shard with a primary port (",
                        clusterctl("up --shards 1"),
                        "), or " + SNAPSHOT_INSTEAD));
    }

    private void sendToAll(int selected, List<byte[]> command) throws IOException {
        transaction.flush();
        out.sendToAll(selected, command);
    }

    private void send(byte[] key, List<byte[]> command) throws IOException {
        int slot = Slot.ofKey(key);
        if (!pass.target().takesKeys(slot)) {
            keysElsewhere++;
        } else if (input.slots().contains(slot)) {
            keysTaken++;
            transaction.add(new Output.Write(database, slot, pass.timed(command)));
        }
    }

    private void wholeDatabase(int selected, List<byte[]> command) throws IOException {
        // The temporary node itself is no cluster.
        if (!pass.alone() && pass.log() == Pass.Log.HIDDEN && pass.target().isCluster()) {
            throw new NeedsStaging(
                    CommandText.name(command) + " of the log would affect other slots too");
        }
        if (!pass.alone()) {
            throw refused(command, OTHER_KEYS);
        }
        if (transaction.isOpen() && pass.target().allowsCrossSlot()) {
            transaction.add(new Output.Write(selected, 0, command));
        } else {
            sendToAll(selected, command);
        }
    }

    private static boolean crossesDatabases(String name, List<byte[]> command) {
        return name.equals("SWAPDB")
                || name.equals("MOVE")
                || (name.equals("COPY") && command.size() > 4);
    }

    private BackupException refused(List<byte[]> command, String why) {
        return new BackupException(
                BackupException.Kind.PRECONDITION,
                CommandText.shown(command) + " of " + input.name() + " " + why,
                SNAPSHOT_INSTEAD);
    }
}
