// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import static java.util.Objects.requireNonNull;

import dev.dunlin.node.command.args.Flag;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Draws the series of a seed. A series keeps to a few families and a part of their commands, so that values get a
/// long history, and some grow without being deleted.
final class SeriesGenerator {
    private static final int STEPS = 550;

    /// A family is in this list once for each of its writes, and some times more.
    private static final List<String> FAMILIES = weightedFamilies();

    static final List<String> DISTINCT_FAMILIES = FAMILIES.stream().distinct().toList();

    /// The limits of encodings. Low ones are crossed all the time.
    private static final Map<String, String> LIMITS =
            new TreeMap<>(
                    Map.of(
                            "hash-max-listpack-entries",
                            "0 4 128 512",
                            "hash-max-listpack-value",
                            "3 64 20000",
                            "list-max-listpack-size",
                            "1 4 128 -1 -2",
                            "set-max-intset-entries",
                            "0 4 512",
                            "set-max-listpack-entries",
                            "0 8 128",
                            "set-max-listpack-value",
                            "3 64 20000",
                            "zset-max-listpack-entries",
                            "0 4 128",
                            "zset-max-listpack-value",
                            "3 64 20000",
                            "stream-node-max-entries",
                            "0 1 4 100",
                            "stream-node-max-bytes",
                            "0 64 4096"));

    private final Draw draw;
    private final Keys keys;
    private final InitialValues values;
    private final List<DataCommand> commands = new ArrayList<>();
    private final List<DataCommand> generic = DataCommand.ofFamily(DataCommand.GENERIC);
    private final int genericPercent;
    private final int deletePercent;
    private final List<Step> steps = new ArrayList<>();

    private SeriesGenerator(Draw draw, List<String> families) {
        this.draw = draw;
        keys = new Keys(draw, families);
        values = new InitialValues(keys, draw);
        deletePercent = draw.of(List.of(0, 2, 10));
        genericPercent = draw.of(List.of(2, 10, 25));
        for (String family : families) {
            for (DataCommand command : DataCommand.ofFamily(family)) {
                commands.addAll(
                        Collections.nCopies(
                                command.writes() ? draw.of(List.of(0, 2, 3, 10)) : 1, command));
            }
        }
    }

    private static List<String> weightedFamilies() {
        List<String> writes =
                DataCommand.ALL.values().stream()
                        .filter(DataCommand::writes)
                        .map(DataCommand::family)
                        .filter(family -> !family.equals(DataCommand.GENERIC))
                        .toList();
        return Stream.concat(
                        writes.stream(),
                        writes.stream()
                                .distinct()
                                .flatMap(family -> Collections.nCopies(6, family).stream()))
                .toList();
    }

    /// Consecutive seeds take each family in turn, and draw further ones.
    static Series of(long seed) {
        var draw = new Draw(seed);

        List<String> families =
                new ArrayList<>(
                        List.of(
                                DISTINCT_FAMILIES.get(
                                        Math.floorMod(seed, DISTINCT_FAMILIES.size()))));
        for (int i = draw.below(3); i > 0; i--) {

            // Paths and documents give JSON far more cases than it has commands.
            families.add(draw.percent(25) ? "json" : draw.of(FAMILIES));
        }
        var generator = new SeriesGenerator(draw, families);
        generator.begin();
        for (int i = 0; i < STEPS; i++) {
            if (draw.percent(89)) {
                generator.add(generator.send());
            } else {
                generator.steps.add(generator.event());
            }
        }
        if ((seed - 1) / DISTINCT_FAMILIES.size() % 3 == 0) {
            generator.changeLargeValue(families.getFirst());
        }
        return new Series(draw.percent(30), generator.steps);
    }

    /// {@return a series that tries these commands often, each on fresh samples of its family}
    static Series around(List<DataCommand> wanted, long seed) {
        var draw = new Draw(seed);
        List<Step> steps =
                new ArrayList<>(
                        List.of(
                                new Step.Configure(
                                        "maxmemory-policy",
                                        draw.word("volatile-lfu volatile-lru"))));
        for (DataCommand command : wanted) {
            var generator =
                    new SeriesGenerator(
                            draw,
                            List.of(
                                    command.family().equals(DataCommand.GENERIC)
                                            ? draw.of(FAMILIES)
                                            : command.family()));
            steps.add(generator.values.sample());
            for (int i = 0; i < 15; i++) {
                generator.add(Step.Send.of(generator.request(command)));
                generator.add(Step.Send.of(generator.request(generator.command())));
            }
            steps.addAll(generator.steps);
        }
        return new Series(seed % 2 == 0, steps);
    }

    private void begin() {
        if (draw.percent(60)) {
            LIMITS.keySet().forEach(limit -> steps.add(configure(limit)));
        }
        steps.add(
                new Step.Configure(
                        "maxmemory-policy", draw.word("noeviction volatile-lfu volatile-lru")));
        steps.add(new Step.Configure("rdb-format", draw.word("redis-8.8 redis-8.8 redis valkey")));
        steps.add(new Step.Configure("rdbcompression", draw.word("yes no")));
        steps.add(new Step.Configure("aof-use-rdb-preamble", draw.word("yes yes no")));
        for (int i = 0; i < 3 * keys.families().size(); i++) {
            steps.add(values.bystander());
            if (draw.percent(60)) {
                steps.add(values.sample());
            }
        }
    }

    /// Changes a large value while it is saved, defragmented and migrated. It comes last, because it slows all checks.
    private void changeLargeValue(String family) {
        steps.addAll(
                List.of(
                        Step.Compare.REPLICA,
                        Step.Background.BGREWRITEAOF,
                        values.large(family),
                        new Step.Snapshot(0),
                        draw.of(List.of(Step.Migrate.values()))));
        List<DataCommand> writes =
                DataCommand.ofFamily(family).stream().filter(DataCommand::writes).toList();
        for (int i = 1; i <= 60; i++) {
            steps.add(Step.Send.of(request(draw.of(writes))));
            if (i % 10 == 0) {
                steps.addAll(
                        List.of(new Step.Defragment(1 + draw.below(600)), new Step.Snapshot(1)));
            }
        }
    }

    private DataCommand command() {
        DataCommand command = draw.of(draw.percent(genericPercent) ? generic : commands);
        return command.flushes() && draw.percent(85) ? command() : command;
    }

    private List<String> request(DataCommand command) {
        return RequestGenerator.next(keys, command);
    }

    /// Adds commands. Often their keys are created first, and sometimes deleted.
    private void add(Step.Send send) {
        List<String> first = send.commands().getFirst();
        boolean creates = first.getFirst().matches(".*\\.(reserve|create|init|loadchunk).*");
        for (String key : first.stream().filter(Keys::is).distinct().toList()) {
            if (draw.percent(creates ? 25 : deletePercent)) {
                steps.add(Step.Send.of(List.of("del", key)));
            }
            if (!creates && draw.percent(send.times() > 1 ? 90 : 45)) {
                steps.add(values.ifMissing(key));
            }
        }
        steps.add(send);
        // Otherwise later commands often replace the value before it is checked.
        if (send.times() > 50 && draw.percent(40)) {
            steps.add(Step.Compare.DUMP_AND_RESTORE);
        }
    }

    private Step.Send send() {
        DataCommand command = command();
        if (command.row().has(Flag.BLOCKING)) {
            return new Step.Send(
                    draw.of(
                            List.of(
                                    Step.Via.PLAIN,
                                    Step.Via.MULTI,
                                    Step.Via.SCRIPT,
                                    Step.Via.WAITING)),
                    List.of(request(command)),
                    1);
        }
        if (draw.percent(10)) {
            return new Step.Send(
                    draw.percent(50) ? Step.Via.MULTI : Step.Via.SCRIPT,
                    Stream.generate(() -> request(command())).limit(1 + draw.below(5)).toList(),
                    1);
        }
        List<String> request = request(command);
        if (!command.writes()
                || command.flushes()
                || Placeholders.fixesOrder(request)
                || draw.percent(95)) {
            return Step.Send.of(request);
        }
        if (draw.percent(35)) {
            return new Step.Send(
                    Step.Via.PLAIN,
                    Stream.generate(() -> request(command)).limit(draw.threshold(7)).toList(),
                    1);
        }
        // A value that doubles passes 2^53, 2^64 and the largest double within these counts.
        int times = draw.of(List.of(3, 20, 35, 60, 70, 70, 130, 260, 1100));
        int bytes = request.stream().mapToInt(word -> word.length() + 8).sum();
        return new Step.Send(
                Step.Via.PLAIN, List.of(request), Math.clamp(150_000 / bytes, 2, times));
    }

    private Step event() {
        if (draw.percent(55)) {
            return draw.percent(70)
                    ? new Step.Defragment(draw.of(List.of(1, 10, 60, 500, 100_000)))
                    : new Step.Snapshot(draw.of(List.of(0, 0, 0, 1, 3)));
        }
        return switch (draw.below(24)) {
            case 0, 1, 2, 3 ->
                    new Step.PassTime(
                            draw.of(List.of(1, 10, 1000, 1001, 6000, 200_000)), draw.percent(40));
            case 4, 5 -> values.sample();
            case 6 -> values.bystander();
            case 7 ->
                    draw.percent(50)
                            ? new Step.Session("HELLO", 2 + draw.below(2))
                            : new Step.Session("SELECT", draw.below(3) / 2);
            case 8 -> configure(draw.of(List.copyOf(LIMITS.keySet())));
            case 9 ->
                    new Step.Evict(
                            draw.word(
                                    "noeviction allkeys-lru allkeys-lfu allkeys-random volatile-lru volatile-ttl volatile-random"),
                            draw.below(60));
            case 10, 11, 12 -> draw.of(List.of(Step.Migrate.values()));
            case 13 -> draw.of(List.of(Step.Background.values()));
            case 14 -> draw.of(List.of(Step.Compare.values()));
            case 20, 21, 22 ->
                    Step.Send.of(
                            List.of(
                                    "pexpire",
                                    keys.of(DataCommand.GENERIC),
                                    draw.word("1 1000 1000000")));
            case 15 -> Step.Compare.DUMP_AND_RESTORE;
            case 23 ->
                    Step.Send.of(
                            List.of(
                                    "hpexpire",
                                    keys.of("hash"),
                                    draw.word("1 1000"),
                                    "FIELDS",
                                    "2",
                                    "f1",
                                    draw.string()));
            default -> Step.Compare.REPLICA;
        };
    }

    private Step configure(String limit) {
        return new Step.Configure(limit, draw.word(requireNonNull(LIMITS.get(limit))));
    }
}
