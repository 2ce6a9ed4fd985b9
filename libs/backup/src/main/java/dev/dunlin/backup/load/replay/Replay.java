// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.replay;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.backup.load.model.KeyCount;
import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.load.model.Omissions;
import dev.dunlin.backup.load.write.DeferredExpiry;
import dev.dunlin.backup.load.write.KeyWriter;
import dev.dunlin.backup.load.write.Output;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.load.write.TemporaryKeys;
import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.rdb.JsonRecord;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.formats.rdb.RdbValue;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Turns one input into commands for the target: first its snapshot, then its log of writes
/// ([LogReplay]).
///
/// Thread: that of its input.
public final class Replay {
    private static final int WHOLE_STREAM_BYTES_MAX = 8 << 20;

    private static final Set<String> SINCE_REDIS_8_8 =
            Set.of("ARMSET", "XCFGSET", "XIDMPRECORD", "XNACK");

    /// Older servers have these commands, but cannot read the payloads and options that they get here.
    private static final Set<String> SINCE_REDIS_7 = Set.of("RESTORE", "RESTORE-ASKING", "XSETID");

    /// The latest expiry time that a client may give a field, in the year 4199. Files can have later ones.
    private static final long FIELD_TIME_MAX_MS = (1L << 46) - 1;

    /// Gets each key of a snapshot before it is written.
    @FunctionalInterface
    public interface Watcher {
        void writing(RdbRecord.Entry entry) throws IOException;
    }

    private final Pass pass;
    private final Watcher watcher;
    private final Input input;
    private final Output out;
    private final LogReplay log;
    private final ValueCommands commands = new ValueCommands(this::send);
    private final ValueRebuild values;

    private @Nullable KeyWriter writer;
    private byte[] presentKey = {};
    private String history = "";
    private long offset = -1;
    private boolean deletesExpired;

    public Replay(Pass pass, Input input, Output out) {
        this(pass, input, out, _ -> {});
    }

    public Replay(Pass pass, Input input, Output out, Watcher watcher) {
        this.watcher = watcher;
        this.pass = pass;
        this.input = input;
        this.out = out;
        this.log = new LogReplay(pass, input, out);
        this.values =
                new ValueRebuild(
                        this::send,
                        input.name(),
                        pass.target()::hasCommand,
                        pass.target()::requestLimit,
                        WHOLE_STREAM_BYTES_MAX,
                        () -> lose(OmissionKind.PENDING_ENTRIES, presentKey));
    }

    private void lose(OmissionKind kind, byte[] key) {
        pass.tally().losses().add(kind, CommandText.escaped(key, KeyCount.NAME_BYTES_MAX));
    }

    /// Takes what was lost on the way into the input.
    public void inherit(LoadCounts earlier) {
        pass.tally().losses().addAll(earlier.losses());
        for (Omissions.Omission omission : earlier.omissions().all()) {
            if (omission.kind() != null) {
                pass.tally().losses().add(omission.kind(), omission.what());
            }
        }
    }

    /// Says that the input lacks slots in which the filter would take no key.
    public void lacksFilteredSlots() {
        pass.tally().filtered().markIncomplete();
    }

    /// Says that a key which has expired must not exist afterwards, as when the write that took its TTL away is undone.
    public void deleteExpiredKeys() {
        deletesExpired = true;
    }

    public LogReplay log() {
        return log;
    }

    /// {@return where the RDB file that was read stands in its source's log, if it says so}
    public Optional<LogPosition> position() {
        return history.isEmpty() || offset < 0
                ? Optional.empty()
                : Optional.of(new LogPosition(history, offset));
    }

    /// Reads an RDB file from a stream of so many bytes.
    ///
    /// @param verify whether to verify the file's own checksum
    /// @return the length of the file; more may have been taken from the stream
    public long snapshot(InputStream file, long bytes, boolean verify) throws IOException {
        var whole = new PushbackInputStream(file, RdbReader.MAGIC_BYTES);
        byte[] first = whole.readNBytes(RdbReader.MAGIC_BYTES);
        whole.unread(first);
        boolean newer =
                RdbReader.isNewer(first)
                        && (pass.options().newerVersions() || pass.target().acceptsNewerRdb());
        var reader =
                new RdbReader(
                        RdbSource.of(whole, bytes),
                        new RdbLimits(
                                RdbLimits.STRING_BYTES_MAX, Integer.MAX_VALUE, verify, newer));
        reader.onRepair(repair -> {
            lose(OmissionKind.REPAIRS, repair.key());
            pass.tally().onRepair().accept(repair);
        });
        reader.keepPayloads(ValueRebuild.PAYLOAD_BYTES_MAX);
        while (true) {
            switch (reader.next()) {
                case RdbRecord.Entry entry -> entry(entry, reader);
                case RdbRecord.Function(byte[] source) when pass.options().addsFunctions() ->
                        out.sendToAll(0, ValueCommands.words("FUNCTION", "LOAD", source));
                case RdbRecord.Function _, RdbRecord.ModuleAux _
                        when !pass.options().takesFunctions() -> {}
                case RdbRecord.Function(byte[] source) ->
                        out.sendToAll(
                                0, ValueCommands.words("FUNCTION", "LOAD", "REPLACE", source));
                case RdbRecord.Aux(String name, String value)
                        when name.equals("repl-stream-db") && value.matches("\\d{1,9}") ->
                        log.select(Integer.parseInt(value));
                case RdbRecord.Aux(String name, String value)
                        when name.equals("repl-id") && value.matches("[0-9a-f]{40}") ->
                        history = value;
                case RdbRecord.Aux(String name, String value)
                        when name.equals("repl-offset") && value.matches("\\d{1,18}") ->
                        offset = Long.parseLong(value);
                case RdbRecord.Aux(String name, String value)
                        when name.equals("ctime")
                                && !input.isStaged()
                                && value.matches("\\d{1,10}") ->
                        out.sourceTime(Long.parseLong(value) * 1000);
                case RdbRecord.Aux(String name, String _) when name.equals("valkey-ver") ->
                        log.ofValkey();
                // Before 7.0, the log may call these scripts with EVALSHA.
                case RdbRecord.Aux(String name, String script) when name.equals("lua") ->
                        out.sendToAll(0, ValueCommands.words("SCRIPT", "LOAD", script));
                case RdbRecord.End _ -> {
                    return reader.offset();
                }
                case RdbRecord.ModuleAux aux ->
                        pass.tally().losses().add(OmissionKind.MODULE_DATA, aux.description());
                case RdbRecord.Aux _, RdbRecord.SelectDb _, RdbRecord.ResizeDb _ -> {}
            }
        }
    }

    private void entry(RdbRecord.Entry entry, RdbReader reader) throws IOException {
        byte[] key = entry.key();
        int slot = Slot.ofKey(key);
        int database = pass.database(entry.db());
        boolean expires = entry.expireAtMs() != RdbRecord.Entry.NEVER;
        presentKey = key;
        if (database != Pass.LEFT_OUT) {
            pass.tally().entries().increment();
        }
        if (!input.slots().contains(slot) || !pass.target().takesKeys(slot)) {
            return;
        }
        if (database == Pass.LEFT_OUT || !pass.options().takes(key)) {
            pass.tally().skipped().increment();
            if (database != Pass.LEFT_OUT) {
                pass.tally().filtered().increment();
            }
            return;
        }
        String module = missingModule(entry.value());
        if (module != null && pass.options().accepts(OmissionKind.MODULE_KEYS)) {
            pass.tally().skipped().increment();
            pass.tally()
                    .omissions()
                    .add(
                            OmissionKind.MODULE_KEYS,
                            "keys of the module type " + module,
                            CommandText.shown(key));
            return;
        }
        boolean expired = expires && entry.expireAtMs() < System.currentTimeMillis();
        // Only a log can finish a value that another tool was writing.
        if ((expired || (expires && TemporaryKeys.isTemporary(key)))
                && pass.log() == Pass.Log.NONE) {
            pass.tally().expired().increment();
            if (expired && deletesExpired) {
                delete(entry.db(), key);
            }
            return;
        }
        if (!expired) {
            out.key(database, slot, key);
        }
        if (DeferredExpiry.isShifted(entry.expireAtMs())) {
            lose(OmissionKind.SHIFTED_TTLS, key);
        }
        if (out.isDryRun() && entry.value() instanceof RdbValue.Json document) {
            requireLoadable(key, document);
        }
        if (entry.value() instanceof RdbValue.Sketch(Blob sketch)) {
            out.sketch(slot, sketch.bytes());
        }
        watcher.writing(entry);
        writer = out.open(new KeyWriter.Key(database, slot, key, existing(slot, entry.value())));
        values.write(entry, reader);
        if (expires) {
            commands.command("PEXPIREAT", key, entry.expireAtMs());
        }
        if (!writer.finish()) {
            requireEvictionAccepted(key);
        }
        writer = null;
        pass.tally().keys().increment();
    }

    private KeyWriter.Existing existing(int slot, RdbValue value) {
        if (pass.keepsExisting(slot)) {
            return KeyWriter.Existing.KEPT;
        }
        return (pass.options().merges() || input.repeatsKeys())
                        && !(value instanceof RdbValue.StringBytes)
                ? KeyWriter.Existing.REPLACED
                : KeyWriter.Existing.NONE;
    }

    /// A full cache may evict an unfinished value like any key. In a merge, that would leave the old value instead of none.
    private void requireEvictionAccepted(byte[] key) throws IOException {
        if (pass.options().merges()
                || !pass.options().accepts(OmissionKind.TARGET_EVICTIONS)
                || pass.target().sum(info -> info.number("evicted_keys")) == 0) {
            throw new BackupException(
                    BackupException.Kind.FAILED,
                    "the key "
                            + CommandText.shown(key)
                            + " was not written, because its unfinished copy in the target was evicted or deleted, or got no data for "
                            + TemporaryKeys.TTL.toMinutes()
                            + " minutes",
                    "raise maxmemory if the target evicts keys, and run the command again");
        }
    }

    private void requireLoadable(byte[] key, RdbValue.Json document) throws BackupException {
        Optional<String> fault = JsonTextRules.fault(document.text());
        if (fault.isPresent()) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the JSON document "
                            + CommandText.shown(key)
                            + " of "
                            + input.name()
                            + " "
                            + fault.orElseThrow(),
                    "correct the document on the source, or delete it");
        }
    }

    /// Takes a key that must not exist afterwards. Only a merge that overwrites deletes it.
    public void delete(int ofSource, byte[] key) throws IOException {
        int slot = Slot.ofKey(key);
        int database = pass.database(ofSource);
        if (!pass.keepsExisting(slot)
                && pass.target().takesKeys(slot)
                && database != Pass.LEFT_OUT) {
            out.delete(database, slot, key);
        }
    }

    /// {@return the name of the value's type, if it belongs to a module that the target lacks}
    private @Nullable String missingModule(RdbValue value) throws IOException {
        if (value instanceof RdbValue.Json && !pass.target().hasCommand("JSON.SET")) {
            return JsonRecord.TYPE_NAME;
        }
        return value instanceof RdbValue.Opaque(String module) ? module : null;
    }

    private void send(List<Blob> command) throws IOException {
        String name = new String(command.getFirst().array(), US_ASCII);
        if (SINCE_REDIS_8_8.contains(name) && !pass.target().hasCommand(name)) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the key "
                            + CommandText.shown(command.get(1).array())
                            + " of "
                            + input.name()
                            + " needs "
                            + name
                            + ", which the target does not have",
                    "upgrade the target, or delete the key on the source");
        }
        if (SINCE_REDIS_7.contains(name) && !pass.target().hasCommand(Target.OF_REDIS_7)) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the key "
                            + CommandText.shown(command.get(1).array())
                            + " of "
                            + input.name()
                            + " needs a target with Redis 7.0 or later",
                    "upgrade the target, or delete the key on the source");
        }
        List<byte[]> words = ValueCommands.arrays(command);
        long fieldTimeMs =
                name.equals("HPEXPIREAT") ? Long.parseLong(CommandText.word(words, 2)) : 0;
        if (fieldTimeMs > FIELD_TIME_MAX_MS) {
            lose(OmissionKind.LATE_FIELD_TTLS, presentKey);
            words.set(2, Long.toString(FIELD_TIME_MAX_MS).getBytes(US_ASCII));
        } else if (DeferredExpiry.isShifted(fieldTimeMs)) {
            lose(OmissionKind.SHIFTED_TTLS, presentKey);
        }
        Objects.requireNonNull(writer).send(pass.timed(words));
    }
}
