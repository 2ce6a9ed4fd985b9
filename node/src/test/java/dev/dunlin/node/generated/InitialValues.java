// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.type.TypeSample;
import dev.dunlin.store.keyspace.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Draws values for commands to work on. Without them, most commands would find no key.
record InitialValues(Keys keys, Draw draw) {
    private static final Map<String, List<TypeSample>> SAMPLES =
            TypeSample.ALL.stream()
                    .collect(
                            Collectors.groupingBy(
                                    sample ->
                                            DataCommand.of(List.of(sample.add().split(" ", -1)))
                                                    .orElseThrow()
                                                    .family(),
                                    TreeMap::new,
                                    Collectors.toList()));

    /// {@return a small value of any family} That is its first sample.
    Step bystander() {
        return new Step.Bystander(
                TypeSample.ALL.indexOf(draw.of(List.copyOf(SAMPLES.values())).getFirst()));
    }

    /// {@return a value in any encoding, whose size is at a threshold}
    Step sample() {
        String key = keys.of(DataCommand.GENERIC);
        List<TypeSample> samples = SAMPLES.get(Keys.family(key));
        if (samples == null) {
            return ifMissing(key);
        }
        TypeSample sample =
                draw.percent(samples.getFirst().type() == ValueType.SKETCH ? 90 : 30)
                        ? samples.getFirst()
                        : draw.of(samples);

        int elements =
                sample.growsFast()
                        ? 1 + draw.below(TypeSample.FEW)
                        : draw.threshold(draw.percent(70) ? 7 : 10);
        return new Step.Sample(
                key, TypeSample.ALL.indexOf(sample), elements, draw.threshold(6) - 2);
    }

    /// {@return a value that is saved in slices, and sometimes migrates in slices too} That is a family's last sample.
    Step large(String family) {
        String key = Keys.TAG + family + ":0";
        List<TypeSample> samples = SAMPLES.get(family);
        if (samples == null) {
            return ifMissing(key);
        }
        TypeSample sample = samples.getLast();
        return new Step.Sample(
                key,
                TypeSample.ALL.indexOf(sample),
                sample.count(),
                sample.count() == TypeSample.FEW ? 30 : draw.of(List.of(100, 100, 800)));
    }

    /// {@return a step that gives the key a small value, unless it has one}
    Step ifMissing(String key) {
        String family = Keys.family(key);
        List<TypeSample> samples = SAMPLES.get(family);
        List<List<String>> commands;
        if (family.equals("json")) {
            commands = List.of(List.of("json.set", key, "$", new JsonTexts(draw).value()));
        } else if (samples == null || draw.constant(key, 3) == 0) {
            commands = generated(key);
        } else {
            commands = like(samples.getFirst(), key);
        }
        return new Step.Send(Step.Via.IF_MISSING, commands, 1);
    }

    private List<List<String>> generated(String key) {
        List<DataCommand> growing =
                DataCommand.ofFamily(Keys.family(key)).stream()
                        .filter(command -> command.row().has(Flag.DENYOOM))
                        .toList();
        return Stream.generate(() -> RequestGenerator.next(keys, draw.of(growing)))
                .limit(growing.isEmpty() ? 0 : 5)
                .filter(words -> !Placeholders.fixesOrder(words))
                .map(words -> words.stream().map(word -> Keys.is(word) ? key : word).toList())
                .toList();
    }

    /// {@return the commands of a sample, with elements that generated commands name too}
    private List<List<String>> like(TypeSample sample, String key) {
        List<String> lines = new ArrayList<>(sample.create().lines().toList());
        for (int i = 0, count = 1 + draw.below(8); i < count; i++) {
            lines.add(sample.add().replace(":PAD", "").replace("#000", "#").replace("#", "" + i));
        }
        if (sample.type() == ValueType.STREAM) {
            lines.add("xreadgroup GROUP g c COUNT 4 STREAMS KEY >");
        }
        return lines.stream()
                .map(line -> List.of(line.replace("KEY", key).split(" ", -1)))
                .toList();
    }
}
