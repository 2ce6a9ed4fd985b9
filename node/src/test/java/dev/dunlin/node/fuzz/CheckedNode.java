// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.rdb.LoadBatch;
import dev.dunlin.formats.rdb.LoadBatches;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.formats.rdb.RdbWriter;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.CommandHarness;
import dev.dunlin.node.command.Reply;
import dev.dunlin.node.command.server.DataSetDigest;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.persistence.snapshot.KeyspaceLoader;
import dev.dunlin.node.persistence.snapshot.KeyspaceSnapshot;
import dev.dunlin.node.persistence.snapshot.SnapshotForm;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueType;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.testkit.Io;
import dev.dunlin.testkit.Words;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A keyspace in checked memory with its commands, and the checks of whatever an input has put there.
final class CheckedNode implements AutoCloseable {
    static final int DATABASES = 16;

    /// A few bytes can describe a sketch of 512 MB. A node refuses one that is larger than `maxmemory`.
    private static final long MEMORY_BYTES_MAX = 256 << 10;

    private static final int SHORT_BYTES_MAX = 64 << 10;

    /// Small, so that short values are split too.
    private static final int BATCH_BYTES = 512;

    private static final int BATCH_STEPS = 10;

    private final CommandHarness harness = CommandHarness.withDatabases(DATABASES);
    private final Client client = harness.client();
    private final CommandContext context = harness.runner.context();
    private final Keyspace keyspace = context.keyspace();

    private record Key(int database, String name, ValueType type) {}

    CheckedNode() {
        harness.settings().set(Directives.MAX_MEMORY, MEMORY_BYTES_MAX);
    }

    Reply call(List<String> words) {
        return harness.call(client, words);
    }

    /// @param line see [Words#of]
    Reply call(String line, Object... arguments) {
        return harness.call(client, Words.of(line, arguments));
    }

    /// Same, for a command that must succeed.
    Reply require(String line, Object... arguments) {
        Reply reply = call(line, arguments);
        if (reply.isError()) {
            throw new AssertionError(line + ": " + reply.text());
        }
        return reply;
    }

    /// {@return whether the key exists, and takes little memory}
    boolean isShort(String key) {
        Reply bytes = require("MEMORY USAGE {}", key);
        return bytes.type() == ':' && bytes.integer() <= SHORT_BYTES_MAX;
    }

    long usedBytes() {
        return keyspace.usedBytes();
    }

    String digest() {
        return new DataSetDigest(keyspace, context.values()).all();
    }

    /// Runs one input in the empty keyspace, and fails if it leaks memory.
    boolean withoutLeak(Io.Call<Boolean> input) {
        long before = usedBytes();
        boolean accepted = runAndClear(input);
        long after = usedBytes();
        if (after > before) {
            // Scratch blocks grow once, and stay. A leak grows each time.
            runAndClear(input);
            assertThat(usedBytes())
                    .as("bytes in use after the same input again")
                    .isLessThanOrEqualTo(after);
        }
        return accepted;
    }

    private boolean runAndClear(Io.Call<Boolean> input) {
        try {
            return Io.get(input);
        } finally {
            clear();
        }
    }

    private void clear() {
        keyspace.clear();
        keyspace.libraries().clear();
        harness.takeLog();
        // After a command, the harness frees what was deleted.
        require("SELECT 0");
    }

    /// Checks that all values can be saved and loaded, read and changed, and then copied, saved and loaded.
    void checkValues() throws IOException {
        String accepted = digest();
        byte[] file = save();
        keys().forEach(this::use);
        keys().forEach(this::checkCopies);
        String changed = digest();
        byte[] changedFile = save();
        checkLoad("as accepted", file, accepted);
        checkLoad("after writes", changedFile, changed);
    }

    private List<Key> keys() {
        List<Key> keys = new ArrayList<>();
        for (int i = 0; i < keyspace.databases(); i++) {
            int database = i;
            keyspace.database(i)
                    .forEach(ref -> {
                        long entry = keyspace.allocator().address(ref);
                        String name = CheckedInput.text(Entry.key(entry), Entry.keyBytes(entry));
                        keys.add(new Key(database, name, ValueType.of(Entry.kind(entry))));
                    });
        }
        return keys;
    }

    private void use(Key key) {
        require("SELECT {}", key.database());
        require("MEMORY USAGE {}", key.name());
        require("OBJECT ENCODING {}", key.name());
        String name = firstName(key);
        for (String command : ValueUses.of(key.type())) {
            List<String> words = new ArrayList<>();
            for (String word : command.split(" ", -1)) {
                switch (word) {
                    case "{}" -> words.add(key.name());
                    case "NAME" -> words.add(name);
                    case "VECTOR" -> {
                        List<String> vector = require("VEMB {} {}", key.name(), name).strings();
                        words.addAll(List.of("VALUES", Integer.toString(vector.size())));
                        words.addAll(vector);
                    }
                    default -> words.add(word);
                }
            }
            Reply reply = call(words);
            if (reply.isError() && !ValueUses.mayRefuse(key.type())) {
                throw new AssertionError(command + ": " + reply.text());
            }
        }
    }

    private String firstName(Key key) {
        Stream<String> names =
                switch (key.type()) {
                    case STREAM ->
                            call("XINFO GROUPS {}", key.name()).elements().stream()
                                    .map(group -> group.strings().get(1));
                    case VECTOR_SET -> require("VRANGE {} - + 1", key.name()).strings().stream();
                    default -> Stream.empty();
                };
        return names.findFirst().orElse("none");
    }

    private void checkCopies(Key key) {
        require("SELECT {}", key.database());
        if (require("EXISTS {}", key.name()).integer() == 0) {
            // It has expired, or an earlier key's copy had its name.
            return;
        }
        String copy = key.name() + ":copy";
        require("PERSIST {}", key.name());
        Reply digest = require("DEBUG DIGEST-VALUE {}", key.name());
        require("RESTORE {} 0 {} REPLACE", copy, require("DUMP {}", key.name()).string());
        assertThat(require("DEBUG DIGEST-VALUE {}", copy))
                .as("after DUMP and RESTORE")
                .isEqualTo(digest);
        require("COPY {} {} REPLACE", key.name(), copy);
        assertThat(require("DEBUG DIGEST-VALUE {}", copy)).as("after COPY").isEqualTo(digest);
        require("DEL {}", copy);
    }

    private void checkLoad(String when, byte[] file, String digest) throws IOException {
        clear();
        assertThat(load(file, RdbLimits.DEFAULT)).as("refusal of the data saved " + when).isNull();
        assertThat(digest()).as("digest of the data saved " + when).isEqualTo(digest);
    }

    /// {@return why the file is refused, or null}
    @Nullable String load(byte[] file, RdbLimits limits) throws IOException {
        var loader = new KeyspaceLoader(keyspace, context.values());
        try (var reader =
                new RdbReader(RdbSource.of(new ByteArrayInputStream(file), file.length), limits)) {
            var batches = new LoadBatches(reader, BATCH_BYTES, BATCH_STEPS);
            while (true) {
                LoadBatch batch = batches.next();
                String problem = loader.apply(batch);
                batch.release();
                if (problem != null || batch.last()) {
                    return problem;
                }
            }
        } catch (RdbFormatException e) {
            return e.reason();
        }
    }

    private byte[] save() {
        var file = new ByteArrayOutputStream();
        var form =
                new SnapshotForm(
                        null,
                        true,
                        DataFormat.REDIS,
                        false,
                        RdbWriter.Trailer.CHECKSUM,
                        keyspace.libraries().sources());
        try (var snapshot = KeyspaceSnapshot.begin(keyspace, form, 0, () -> {})) {
            while (!snapshot.ended()) {
                ByteBuf slice = snapshot.next(SHORT_BYTES_MAX);
                assertThat(snapshot.failure()).isNull();
                if (slice != null) {
                    file.writeBytes(ByteBufUtil.getBytes(slice));
                    slice.release();
                }
            }
        }
        return file.toByteArray();
    }

    @Override
    public void close() {
        harness.close();
    }
}
