// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.backup.load.replay.Input;
import dev.dunlin.backup.load.replay.Replay;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.BlockInput;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.Digests;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.SlotOrigin;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.retention.Census;
import dev.dunlin.base.retention.ListedBackup;
import dev.dunlin.formats.rdb.RdbFormatException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One backup in a store.
///
/// ```
/// manifest.json   which file has which slots; written first
/// configuration   settings and users; older backups lack it
/// shard-0.rdb     a plain RDB file for each shard
/// SHA256SUMS      as sha256sum writes it; written last and deleted first, so it marks a complete backup
/// retention.json  added by retention, and not needed for a restore; see LedgerFile
/// ```
public final class StoredBackup {
    static final String MANIFEST = "manifest.json";
    static final String CONFIGURATION = "configuration";
    static final String SUMS = "SHA256SUMS";
    private static final Predicate<String> SHARD_FILE =
            Pattern.compile("shard-\\d+\\.rdb").asMatchPredicate();
    private static final Pattern SUM_LINE = Pattern.compile("([0-9a-f]{64}) [ *](\\S+)");
    private static final int TEXT_BYTES_MAX = 8 << 20;
    private static final int FILES_AT_ONCE = 8;

    /// What the names of the files and the manifest say. Only [#verify] reads the data.
    public enum State {
        COMPLETE,
        INCOMPLETE,
        DAMAGED
    }

    private final Store store;
    private final String folder;
    private final Map<String, Long> files;

    /// From the last time that the manifest was read, so that a listing reads it once.
    private volatile @Nullable Manifest lastManifest;

    private StoredBackup(Store store, String folder, Map<String, Long> files) {
        this.store = store;
        this.folder = folder;
        this.files = files;
    }

    static StoredBackup at(Store store, String folder) throws IOException {
        return new StoredBackup(store, folder, store.list(folder));
    }

    public boolean exists() {
        return files.containsKey(MANIFEST) || shards() > 0;
    }

    public String address() {
        return store.address(folder);
    }

    public String name() {
        return address().substring(address().lastIndexOf('/') + 1);
    }

    /// {@return whether it was written to its end} Only [#verify] tells whether it is still intact.
    public boolean isComplete() {
        return files.containsKey(SUMS);
    }

    /// {@return when it was made; empty if its directory was renamed}
    public Optional<Instant> time() {
        return Catalog.timeOf(name() + "/");
    }

    /// {@return whether its name says that it lacks slots} [#missingSlots] also knows that of a renamed one.
    public boolean isNamedPartial() {
        return name().endsWith(Catalog.PARTIAL);
    }

    /// {@return the slots that it lacks, such as `0-5460`; empty for a whole backup}
    public String missingSlots() throws IOException {
        return slots().complement().toString();
    }

    public SlotSet slots() throws IOException {
        return shardInputs().stream().map(Input::slots).reduce(SlotSet.EMPTY, SlotSet::union);
    }

    /// Reads the manifest, to find files that are missing.
    public State state() throws IOException {
        if (!isComplete()) {
            return State.INCOMPLETE;
        }
        try {
            shardInputs();
            if (hasConfiguration()) {
                requireFile(CONFIGURATION);
            }
            return State.COMPLETE;
        } catch (BackupException e) {
            return switch (e.kind()) {
                case DAMAGED -> State.DAMAGED;
                // An archived manifest cannot be read, which says nothing against the backup.
                case PRECONDITION -> State.COMPLETE;
                default -> throw e;
            };
        }
    }

    /// {@return whether it is complete and has keys. A scheduled backup that runs after a disaster
    /// has none}
    boolean hasData() throws IOException {
        if (!isComplete() || !files.containsKey(MANIFEST)) {
            return false;
        }
        byte[] manifest = text(MANIFEST);
        try {
            return Manifest.parse(manifest).keys() > 0;
        } catch (IOException _) {
            // A restore of this backup reports the error.
            return false;
        }
    }

    /// {@return the cluster that it was made of; [ClusterTag#NONE] if it does not say, or its manifest cannot be used}
    public ClusterTag cluster() throws IOException {
        return knownManifest().map(Manifest::cluster).orElse(ClusterTag.NONE);
    }

    private Optional<Manifest> knownManifest() throws IOException {
        Manifest known = lastManifest;
        return known != null ? Optional.of(known) : usableManifest();
    }

    /// {@return what retention needs to know of it} Its name must be a time.
    ///
    /// @param state the result of [#state]
    ListedBackup listed(State state, Progress progress) throws IOException {
        Optional<Manifest> manifest = knownManifest();
        ListedBackup.State kind =
                switch (state) {
                    case INCOMPLETE -> ListedBackup.State.INCOMPLETE;
                    case DAMAGED -> ListedBackup.State.UNREADABLE;
                    case COMPLETE ->
                            isNamedPartial()
                                    ? ListedBackup.State.PARTIAL
                                    : lastManifest == null
                                            ? ListedBackup.State.ARCHIVED
                                            : ListedBackup.State.WHOLE;
                };
        return new ListedBackup(
                name(),
                time().orElseThrow().toEpochMilli(),
                manifest.map(Manifest::clockAheadMs).orElse(0L),
                kind,
                manifest.map(Manifest::cluster).orElse(ClusterTag.NONE).id(),
                kind == ListedBackup.State.WHOLE
                        ? manifest.orElseThrow().census(bytes())
                        : Census.NONE,
                hasLedger() ? ledgerFile().read(progress) : Optional.empty());
    }

    boolean hasLedger() {
        return files.containsKey(LedgerFile.NAME);
    }

    LedgerFile ledgerFile() {
        return new LedgerFile(store, folder);
    }

    private Optional<Manifest> usableManifest() throws IOException {
        byte[] manifest;
        try {
            manifest = text(MANIFEST);
        } catch (BackupException e) {
            return switch (e.kind()) {
                // It is missing or archived.
                case DAMAGED, PRECONDITION -> Optional.empty();
                default -> throw e;
            };
        }
        try {
            return Optional.of(Manifest.parse(manifest));
        } catch (IOException _) {
            // A restore of this backup reports the error.
            return Optional.empty();
        }
    }

    /// {@return the segment at which an archiver began it; empty for a user's backup, and if it does not say}
    public OptionalLong archiveSegment() throws IOException {
        return usableManifest().stream()
                .mapToLong(Manifest::archiveSegment)
                .filter(segment -> segment != Manifest.NO_ARCHIVE)
                .findAny();
    }

    /// {@return what a plan must say if this backup is not one of `target`} A backup without an identity may be of any cluster.
    public Optional<String> otherClusterWarning(ClusterTag target) throws IOException {
        return cluster().mismatch(target).map(text -> "the backup " + name() + " " + text);
    }

    public long shards() {
        return files.keySet().stream().filter(SHARD_FILE).count();
    }

    public long bytes() {
        return files.values().stream().mapToLong(Long::longValue).sum()
                - files.getOrDefault(LedgerFile.NAME, 0L);
    }

    /// Keeps files that are not part of the backup.
    public void delete() throws IOException {
        store.delete(folder, SUMS::equals);
        store.delete(
                folder, SHARD_FILE.or(Set.of(MANIFEST, CONFIGURATION, LedgerFile.NAME)::contains));
    }

    /// {@return the shards, each of which compares its checksum whenever it is read}
    public List<Input> inputs() throws IOException {
        return List.copyOf(shardInputs());
    }

    /// Reads all files, and throws unless their checksums are right.
    public void verify(Progress progress) throws IOException {
        var phase = progress.begin("checking", bytes());
        Parallel.map(shardInputs(), FILES_AT_ONCE, shard -> shard.checked(phase, _ -> 0L));
        verifyConfiguration(progress);
    }

    /// Same, but one file at a time.
    ///
    /// @param pace gets each block, and may wait
    public void verify(Progress progress, BlockInput.Tap pace) throws IOException {
        var phase = progress.begin("checking", bytes());
        for (ShardInput shard : shardInputs()) {
            shard.checked(
                    phase,
                    in -> BlockInput.tapped(in, pace).transferTo(OutputStream.nullOutputStream()));
        }
        verifyConfiguration(progress);
    }

    private void verifyConfiguration(Progress progress) throws IOException {
        try {
            var _ = configuration();
        } catch (AccessDeniedException e) {
            progress.note(
                    "warning: "
                            + e.getFile()
                            + " is not verified, because only its owner may read it");
        }
    }

    /// {@return whether it was made with settings and users}
    public boolean hasConfiguration() throws IOException {
        return sums().containsKey(CONFIGURATION);
    }

    /// {@return the settings and users, with their password hashes; empty if it was made without}
    public Optional<byte[]> configuration() throws IOException {
        Map<String, String> sums = sums();
        if (!sums.containsKey(CONFIGURATION) && !files.containsKey(CONFIGURATION)) {
            return Optional.empty();
        }
        byte[] content = text(CONFIGURATION);
        requireSum(CONFIGURATION, Digests.sha256().digest(content), sums);
        return Optional.of(content);
    }

    private Map<String, String> sums() throws IOException {
        Map<String, String> sums = new HashMap<>();
        SUM_LINE.matcher(new String(text(SUMS), UTF_8))
                .results()
                .forEach(line -> sums.put(line.group(2), line.group(1)));
        return sums;
    }

    private List<ShardInput> shardInputs() throws IOException {
        Map<String, String> sums = sums();
        byte[] manifest = text(MANIFEST);
        requireSum(MANIFEST, Digests.sha256().digest(manifest), sums);
        List<ShardInput> inputs = new ArrayList<>();
        try {
            Manifest parsed = Manifest.parse(manifest);
            lastManifest = parsed;
            for (var shard : parsed.shards()) {
                inputs.add(new ShardInput(shard.file(), SlotSet.parse(shard.slots()), sums));
            }
        } catch (IOException | IllegalArgumentException e) {
            throw damaged(MANIFEST, "cannot be read: " + e.getMessage());
        }
        for (ShardInput input : inputs) {
            requireFile(input.file);
        }
        return inputs;
    }

    private byte[] text(String file) throws IOException {
        requireFile(file);
        try (InputStream in = open(file)) {
            return in.readNBytes(TEXT_BYTES_MAX);
        }
    }

    /// Retention may have deleted the file since it was listed.
    private InputStream open(String file) throws IOException {
        try {
            return store.read(folder + file);
        } catch (NoSuchFileException _) {
            throw damaged(file, "is missing");
        } catch (BackupException e) {
            throw e.kind() == BackupException.Kind.NOT_FOUND ? damaged(file, "is missing") : e;
        }
    }

    private void requireFile(String file) throws BackupException {
        if (!files.containsKey(file)) {
            throw damaged(file, "is missing");
        }
    }

    private void requireSum(String file, byte[] found, Map<String, String> sums)
            throws BackupException {
        if (!HexFormat.of().formatHex(found).equals(sums.get(file))) {
            throw damaged(file, "does not have the checksum that " + SUMS + " names");
        }
    }

    private BackupException damaged(String file, String why) {
        return new BackupException(
                BackupException.Kind.DAMAGED,
                "the backup "
                        + address()
                        + (isComplete() ? " is damaged: " : " is incomplete: ")
                        + file
                        + " "
                        + why,
                Advice.of(
                        "name another one as PLACE/NAME; ",
                        clusterctl("backup PLACE --list"),
                        " shows all"));
    }

    private final class ShardInput implements Input {
        private final String file;
        private final SlotSet slots;
        private final Map<String, String> sums;

        /// Known once it has been read.
        private volatile List<SlotOrigin> origins = List.of();

        ShardInput(String file, SlotSet slots, Map<String, String> sums) {
            this.file = file;
            this.slots = slots;
            this.sums = sums;
        }

        @Override
        public String name() {
            return store.address(folder + file);
        }

        @Override
        public long bytes() {
            return files.getOrDefault(file, 0L);
        }

        @Override
        public SlotSet slots() {
            return slots;
        }

        @Override
        public void read(Replay replay, Progress.Phase phase) throws IOException {
            checked(phase, in -> replay.snapshot(in, bytes(), false));
            origins =
                    replay.position().stream()
                            .map(end -> new SlotOrigin(slots, SlotOrigin.NO_FEED, end))
                            .toList();
        }

        @Override
        public List<SlotOrigin> origins() {
            return origins;
        }

        long checked(Progress.Phase phase, Parallel.Task<InputStream, Long> reader)
                throws IOException {
            MessageDigest sum = Digests.sha256();
            try (InputStream in =
                    BlockInput.tapped(
                            open(file),
                            (bytes, index, count) -> {
                                sum.update(bytes, index, count);
                                phase.addBytes(count);
                            })) {
                try {
                    reader.run(in);
                } catch (RdbFormatException e) {
                    String nextStep = e.nextStep();
                    if (nextStep == null) {
                        throw damaged(file, "cannot be read " + e.getMessage());
                    }
                    // Damage can look like a newer format.
                    finish(in, sum);
                    throw new BackupException(
                            BackupException.Kind.PRECONDITION,
                            "cannot restore " + name() + ": " + e.reason(),
                            nextStep);
                } catch (BackupException e) {
                    // Damage can look like a database or a type that the target lacks.
                    if (e.kind() == BackupException.Kind.PRECONDITION) {
                        finish(in, sum);
                    }
                    throw e;
                }
                finish(in, sum);
                return bytes();
            }
        }

        private void finish(InputStream in, MessageDigest sum) throws IOException {
            in.transferTo(OutputStream.nullOutputStream());
            requireSum(file, sum.digest(), sums);
        }
    }
}
