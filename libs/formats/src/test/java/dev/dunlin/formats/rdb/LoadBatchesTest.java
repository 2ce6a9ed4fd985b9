// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import static dev.dunlin.formats.rdb.RdbText.hex;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.testkit.Seeds;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class LoadBatchesTest {
    private static LoadBatches batches(byte[] file, int bytesMax, int stepsMax) {
        var reader = new RdbReader(RdbSource.of(new ByteArrayInputStream(file)), RdbLimits.DEFAULT);
        return new LoadBatches(reader, bytesMax, stepsMax);
    }

    private static List<LoadBatch> all(LoadBatches batches) throws IOException {
        List<LoadBatch> all = new ArrayList<>();
        do {
            all.add(batches.next());
        } while (!all.getLast().last());
        return all;
    }

    /// Turns the steps back into entries, in the form of [RdbText#entries].
    private static List<String> entries(List<LoadBatch> batches) throws IOException {
        List<String> entries = new ArrayList<>();
        List<String> pairs = new ArrayList<>();
        LoadStep.Key collection = null;
        for (LoadBatch batch : batches) {
            for (LoadStep step : batch.steps()) {
                boolean goesOn =
                        step instanceof LoadStep.Put part
                                && part.slice() instanceof ValueSlice.OfHash
                                && !part.first();
                assertThat(goesOn && collection == null).as("begins in the middle").isFalse();
                if (collection != null && !goesOn) {
                    entries.add(hash(collection, pairs));
                    collection = null;
                }
                switch (step) {
                    case LoadStep.PutStrings(StringRun run) -> entries.addAll(strings(run));
                    case LoadStep.Put(var key, ValueSlice.OfString string, _) ->
                            entries.add(head(key) + "string " + hex(string.piece()));
                    case LoadStep.Put(var key, ValueSlice.OfSet set, _)
                            when set.blob() != null && set.intset() ->
                            entries.add(head(key) + RdbType.SET_INTSET);
                    case LoadStep.Put(var key, ValueSlice.OfHash hash, _)
                            when hash.listpack() != null ->
                            entries.add(head(key) + packedHash(requireNonNull(hash.listpack())));
                    case LoadStep.Put(var key, ValueSlice.OfHash(var run, _, _, _), _) -> {
                        List<Blob> elements = run.toList();
                        collection = key;
                        for (int i = 0; i < elements.size(); i += 2) {
                            pairs.add(hex(elements.get(i)) + "=" + hex(elements.get(i + 1)));
                        }
                    }
                    case LoadStep.Put(var key, ValueSlice slice, boolean first) -> {
                        if (first) {
                            entries.add(head(key) + slice.getClass().getSimpleName());
                        }
                    }
                    case LoadStep.ModuleValue(var key, String _) ->
                            entries.add(head(key) + RdbType.MODULE);
                    case LoadStep.Fact _,
                            LoadStep.Function _,
                            LoadStep.SizeHint _,
                            LoadStep.Repaired _,
                            LoadStep.ModuleDataSkipped _ -> {}
                }
            }
        }
        if (collection != null) {
            entries.add(hash(collection, pairs));
        }
        return entries;
    }

    private static String packedHash(Blob listpack) throws IOException {
        var input = new RdbInput(listpack.array(), 0, 0);
        var elements = ListpackElements.of(listpack, new RdbDecoder(input, RdbLimits.DEFAULT));
        return RdbText.value(new RdbValue.HashPairs(RdbType.HASH_LISTPACK, elements, listpack));
    }

    private static List<String> strings(StringRun run) {
        List<String> entries = new ArrayList<>();
        ByteBuffer packed =
                ByteBuffer.wrap(run.packed(), 0, run.bytes()).order(ByteOrder.LITTLE_ENDIAN);
        while (packed.hasRemaining()) {
            byte[] key = new byte[packed.getInt()];
            byte[] value = new byte[packed.getInt()];
            long expireAtMs = packed.getLong();
            packed.get(key).get(value);
            entries.add(run.db() + " " + hex(key) + " " + expireAtMs + " string " + hex(value));
        }
        assertThat(entries).hasSize(run.count());
        return entries;
    }

    private static String hash(LoadStep.Key key, List<String> pairs) {
        String text =
                head(key) + "hash " + pairs.stream().sorted().collect(Collectors.joining(" "));
        pairs.clear();
        return text;
    }

    private static String head(LoadStep.Key key) {
        return key.db() + " " + hex(key.name()) + " " + key.expireAtMs() + " ";
    }

    @Test
    void givenAnyBounds_whenAFileIsCutIntoBatches_thenNothingIsLostAndTheBoundsHold()
            throws Exception {
        for (String name : List.of("strings", "hashes", "empty")) {
            byte[] file = RdbText.file(name);
            List<String> expected = RdbText.entries(file);
            Seeds.forEach(
                    50,
                    random -> {
                        int bytesMax = 1 + random.nextInt(random.nextBoolean() ? 300 : 30_000);
                        int stepsMax = 1 + random.nextInt(20);
                        List<LoadBatch> batches = all(batches(file, bytesMax, stepsMax));

                        assertThat(entries(batches)).isEqualTo(expected);
                        assertThat(batches)
                                .allSatisfy(batch -> {
                                    assertThat(batch.steps()).hasSizeLessThanOrEqualTo(stepsMax);
                                    // The longest string in the files has 17000 bytes.
                                    assertThat(batch.bytes()).isLessThan(bytesMax + 17_300);
                                });
                        assertThat(batches.getLast().fileOffset()).isEqualTo(file.length);
                    });
        }
    }

    @Test
    void givenTypesWithoutAHome_whenCutIntoBatches_thenTheirKeysAreNamed() throws Exception {
        List<String> entries = entries(all(batches(RdbText.file("all-types"), 10_000, 100)));

        assertThat(entries)
                .hasSize(15)
                .anyMatch(line -> line.endsWith("OfStream"))
                .anyMatch(line -> line.endsWith("SET_INTSET"));
    }

    @Test
    void givenModuleDataAndEmptyKeys_whenCutIntoBatches_thenBothAreReported() throws Exception {
        byte[] file =
                RdbText.unhex(
                        "524544495330303130 f7 810000000000000400 02 01 02 07 00 04 0161 00 ff 0000000000000000");
        LoadBatch only = batches(file, 10_000, 100).next();

        assertThat(only.steps()).containsExactly(new LoadStep.ModuleDataSkipped("AAAAAAAAB"));
        assertThat(only.emptyKeysSkipped()).isEqualTo(1);
        assertThat(only.last()).isTrue();
    }

    @Test
    void givenAFileThatIsCutOff_whenCutIntoBatches_thenThereIsNoLastOne() throws Exception {
        byte[] file = RdbText.file("hashes");
        for (int bytes = 0; bytes < file.length; bytes += 7) {
            byte[] cut = Arrays.copyOf(file, bytes);
            assertThatThrownBy(() -> all(batches(cut, 500, 10)))
                    .isInstanceOf(RdbFormatException.class);
        }
    }

    @Test
    void givenTheLastBatch_whenReadOn_thenThatIsAMistakeOfTheCaller() throws Exception {
        LoadBatches batches = batches(RdbText.file("empty"), 10_000, 100);
        all(batches);
        assertThatThrownBy(batches::next).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void givenStringsBetweenCollections_whenCutIntoBatches_thenTheirRunsTakeLittleHeap()
            throws Exception {
        String stringAndSet = "00 0161 0162 02 0163 01 0164 ";
        byte[] file =
                RdbText.unhex(
                        "524544495330303130 " + stringAndSet.repeat(500) + "ff 0000000000000000");

        LoadBatch only = batches(file, 256 << 10, 1024).next();

        long runBytes =
                only.steps().stream()
                        .mapToLong(step ->
                                step instanceof LoadStep.PutStrings(StringRun run)
                                        ? run.packed().length
                                        : 0)
                        .sum();
        assertThat(only.steps()).hasSize(1000);
        assertThat(runBytes).isBetween(1L, 2 * only.bytes());
    }
}
