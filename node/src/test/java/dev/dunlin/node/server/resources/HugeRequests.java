// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.server.resources.CommandShapes.Shape;
import dev.dunlin.testkit.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/// Makes one random request that follows the syntax of a command, and is huge in one way.
final class HugeRequests {
    /// In which way a request is huge.
    enum Size {
        NUMBERS,
        ARGUMENT_COUNT,
        ONE_ARGUMENT,
        MANY_LONG_ARGUMENTS
    }

    /// The types of values; each has the keys `TYPE:small`, `TYPE:many` and `TYPE:long`.
    static final List<String> TYPES =
            List.of(
                    Words.of(
                            "string hash list set sortedset geo stream array hyperloglog bf cf cms topk tdigest"
                                    + " vector json"));

    private static final List<String> INTEGERS =
            List.of(
                    Words.of(
                            "0 0 1 -1 2 100 65535 99999 1000000 -1000000 16000000 -16000000 100000000 2147483647 -2147483648"
                                    + " 4000000000 9223372036854775807 -9223372036854775807"));
    private static final List<String> NUMBERS =
            List.of("0", "1", "0.5", "1e-7", "1e-300", "20000", "1e300", "-inf", "+inf");

    /// Each gets a key and a number.
    private static final List<String> SCRIPTS =
            List.of(
                    "return ARGV",
                    "return #redis.call('keys', '*')",
                    "return #string.rep('x', ARGV[1])",
                    "local t = {} for i = 1, math.min(ARGV[1], 3e6) do t[i] = {i, 'x' .. i} end return #t",
                    "local s, t = string.rep('x', 30000), {} for i = 1, #s do t[i] = s:sub(1, i) end return #t",
                    "local s = 'x' for i = 1, 28 do s = s .. s end return #s",
                    "return #cjson.encode(ARGV)",
                    "return #redis.call('dump', KEYS[1])",
                    "redis.call('set', 'written', 1) return #redis.call('srandmember', 'set:long', -16000000)",
                    "for i = 1, math.min(ARGV[1], 2e5) do redis.call('set', 'k' .. i, i) end",
                    "for i = 1, math.min(ARGV[1], 2e5) do redis.call('publish', 'news', i) end");

    private final Random random;
    private final Size size;
    private final String type;
    private final int peerPort;
    private final int repetitions;
    private final List<String> words = new ArrayList<>();

    /// The repetition that is being written, or -1.
    private int repetition = -1;

    private boolean hasLongArgument;

    /// @param peerPort a node of this test, for commands that connect to one
    HugeRequests(Random random, Command command, Shape shape, Size size, int peerPort) {
        this.random = random;
        this.size = size;
        this.peerPort = peerPort;
        this.type = typeOf(command);
        this.repetitions =
                switch (size) {
                    case NUMBERS, ONE_ARGUMENT -> 1 + random.nextInt(2);
                    case ARGUMENT_COUNT ->
                            pick(List.of(4000, 20_000, 60_000, 150_000, 450_000, 1_000_000));
                    case MANY_LONG_ARGUMENTS -> pick(List.of(10, 30, 100, 250));
                };
        words.addAll(List.of(command.name().split("\\|", -1)));
        write(shape);
    }

    List<String> words() {
        return words;
    }

    private String typeOf(Command command) {
        String name = command.name();
        String family =
                name.contains(".")
                        ? name.substring(0, name.indexOf('.'))
                        : name.startsWith("v") ? "vector" : "";
        return Stream.concat(Stream.of(family), command.categories().stream())
                .map(category -> category.equals("bitmap") ? "string" : category)
                .filter(category -> TYPES.contains(category) && !name.startsWith("sort"))
                .findFirst()
                .orElseGet(() ->
                        pick(
                                name.startsWith("sort")
                                        ? List.of("list", "set", "sortedset")
                                        : TYPES));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void write(Shape shape) {
        switch (shape) {
            case CommandShapes.Word(String text) -> word(text);
            case CommandShapes.All(List<Shape> parts) -> parts.forEach(this::write);
            case CommandShapes.OneOf(List<Shape> parts) -> write(pick(parts));
            case CommandShapes.Maybe(Shape part) -> {
                if (random.nextInt(5) < (part instanceof CommandShapes.Repeated ? 4 : 2)) {
                    write(part);
                }
            }
            case CommandShapes.Repeated(Shape part) -> {
                if (repetition >= 0) {
                    write(part);
                    return;
                }
                for (repetition = 0; repetition < repetitions; repetition++) {
                    write(part);
                }
                repetition = -1;
            }
        }
    }

    private void word(String text) {
        // One bad number among thousands would end every such request at its first check.
        boolean many = repetition >= 0 && repetitions > 2;
        if (text.equals("VEC")) {
            int dimension = size == Size.ARGUMENT_COUNT ? repetitions : 4;
            words.addAll(List.of("VALUES", Integer.toString(dimension)));
            random.ints(dimension, 0, 100)
                    .forEach(component -> words.add(Integer.toString(component)));
            return;
        }
        words.add(
                switch (text) {
                    case "#" -> Integer.toString(repetitions);
                    case "K" ->
                            repetition > 1 || random.nextInt(12) == 0
                                    ? string("k")
                                    : type + pick(List.of(":small", ":many", ":many", ":long"));
                    case "NEW" ->
                            random.nextInt(12) == 0 ? string("new") : "new" + random.nextInt(1000);
                    case "S" -> string("");
                    case "I" ->
                            many ? Integer.toString(1 + repetition % 1000) : orLong(pick(INTEGERS));
                    case "D" -> many ? "0." + repetition : orLong(pick(NUMBERS));
                    case "ID" ->
                            many
                                    ? (repetition + 1) + "-1"
                                    : pick(List.of("0", "1-1", "99999999-1"));
                    case "LEX" -> pick(List.of("-", "+", "-inf", "+inf", "[" + string("")));
                    case "P" -> pick(List.of("*", "*", "*" + string("") + "z"));
                    case "RULE" -> pick(List.of("~", "&", ">", "+select|")) + string("");
                    case "LUA" -> pick(SCRIPTS) + " --" + string("");
                    case "LIB" ->
                            "#!lua name=l"
                                    + random.nextInt(100)
                                    + "\nredis.register_function('f"
                                    + random.nextLong(1L << 62)
                                    + "', function() return '"
                                    + string("")
                                    + "' end)";
                    case "FILTERTEXT" ->
                            ".a == 1"
                                    + pick(List.of(" or .a == 2", " + 1"))
                                            .repeat(string("").length() / 10);
                    case "PATH" ->
                            many
                                    ? "$.m" + repetition
                                    : pick(
                                            List.of(
                                                    "$",
                                                    ".",
                                                    "$.*",
                                                    "$..*",
                                                    "$[0]",
                                                    "$." + string("m")));
                    case "JSON" -> pick(List.of("\"%s\"", "{\"%s\":[1]}")).formatted(string(""));
                    case "PEER" -> Integer.toString(peerPort);
                    case "EMPTY" -> "";
                    default -> text;
                });
    }

    private String orLong(String number) {
        return size == Size.ONE_ARGUMENT && random.nextInt(10) == 0
                ? string(number)
                : size == Size.NUMBERS || random.nextBoolean() ? number : "100";
    }

    private String string(String prefix) {
        String name = prefix + (repetition >= 0 ? repetition : random.nextInt(3));
        if (size == Size.MANY_LONG_ARGUMENTS) {
            return name + "x".repeat(pick(List.of(60_000, 300_000, 900_000)));
        }
        if (size == Size.ONE_ARGUMENT && !hasLongArgument && random.nextInt(3) > 0) {
            hasLongArgument = true;
            return name + "x".repeat(pick(List.of(1, 2, 3, 5, 8, 14, 25, 70)) * 1_000_000);
        }
        return name;
    }
}
