// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.testkit.Argument;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Draws the values of one request's arguments. The documented type decides, unless the name of the argument has a
/// rule here. A new command needs a rule only if it never succeeds without one.
final class ArgumentValues {
    private final Draw draw;
    private final Keys keys;
    private final JsonTexts json;
    private final DataCommand command;
    private final int repetitions;

    /// Both ends of a range are of one kind.
    private final int rangeKind;

    ArgumentValues(Keys keys, DataCommand command, int repetitions) {
        this.draw = keys.draw();
        this.keys = keys;
        this.json = new JsonTexts(draw);
        this.command = command;
        this.repetitions = repetitions;
        this.rangeKind = draw.below(4);
    }

    /// {@return the words of an argument, which is mostly one}
    ///
    /// @param previous the word before it
    List<String> of(Argument argument, String previous) {
        String name = argument.name();
        if (name.startsWith("vector") && !previous.equals("ELE")) {
            return vector(previous.equals("FP32"));
        }
        if (name.equals("port") || (name.equals("iterator") && command.writes())) {
            // The placeholder beside it has both words.
            return List.of();
        }
        String word = argument.type().equals("key") ? key() : byCommand(name);
        word = word != null ? word : byFamily(name);
        word = word != null ? word : byName(argument);
        return List.of(word != null ? word : byType(argument.type()));
    }

    private @Nullable String byCommand(String name) {
        return switch (command.name() + " " + name) {
            case "migrate timeout" -> "60000";
            case "setbit value", "bitpos bit" -> integer("0 1");
            case "pfdebug subcommand" -> draw.word("GETREG DECODE ENCODING TODENSE");
            case "json.strappend value" -> draw.boundary() ? json.value() : json.string();
            case "json.numincrby value",
                    "json.nummultby value",
                    "json.numpowby value",
                    "zincrby increment" ->
                    decimal();
            case "function|restore serialized-value" -> Placeholders.replyOf("function dump");
            case "bitfield offset", "bitfield_ro offset" ->
                    (draw.percent(30) ? "#" : "") + integer();
            case "trimslots numranges" -> Integer.toString(repetitions);
            // A negative count is the length of the reply. HugeRequestsTest has the long ones.
            case "srandmember count",
                    "hrandfield count",
                    "zrandmember count",
                    "vrandmember count" ->
                    integer().replaceFirst("^(-\\d{4})\\d+", "$1");
            default -> null;
        };
    }

    private @Nullable String byFamily(String name) {
        return switch (command.family() + " " + name) {
            case "json path" -> new JsonPathTexts(draw, json).path();
            case "json value", "vector attributes", "vector json" ->
                    repetitions > 8 ? json.scalar() : json.value();
            case "stream start" -> draw.percent(50) ? "-" : exclusive() + streamId();
            case "stream end" -> draw.percent(50) ? "+" : exclusive() + streamId();
            case "stream id" ->
                    command.row().has(Flag.BLOCKING) && draw.percent(65)
                            ? (command.writes() ? ">" : draw.word("$ + 0"))
                            : streamId();
            case "stream threshold" -> draw.percent(70) ? integer() : streamId();
            case "sorted-set min", "sorted-set max", "sorted-set start", "sorted-set stop" ->
                    rangeBound();
            case "geo radius", "geo width", "geo height" ->
                    unusual() ? draw.boundaryDecimal() : draw.word("0 100 1000 500000 3e7");
            case "vector start", "vector end" -> lexicalBound();
            case "vector expression" ->
                    draw.of(
                            List.of(
                                    ".a",
                                    ".a > 1 and .b != 'a'",
                                    "!(.a in [1, 'b'])",
                                    ".a % .b ** " + decimal()));
            case "array start", "array end", "array index" ->
                    unusual()
                            ? draw.boundaryInteger()
                            : "" + draw.nameNumber() * draw.of(List.of(1, 1, 1, 1000));
            default -> null;
        };
    }

    private @Nullable String byName(Argument argument) {
        return switch (argument.name()) {
            case "numkeys", "numfields", "numids", "num-vertices" ->
                    draw.percent(2) ? draw.boundaryInteger() : "" + repetitions;
            case "slot", "startslot", "endslot" -> integer("0 0 1 16383 16383");
            case "source" -> key();
            case "host" -> Placeholders.ADDRESS;
            case "timeout" -> Placeholders.SECONDS;
            case "milliseconds", "ttl", "ms", "min-idle-time" ->
                    argument.token().equals("BLOCK")
                            ? Placeholders.MILLISECONDS
                            : integer("0 0 1 10 1000 5000 1000000");
            case "seconds" -> integer("0 1 2 10 1000 1000");
            case "unix-time-seconds" -> integer("" + timeMs() / 1000);
            case "unix-time-milliseconds" -> integer("" + timeMs());
            case "db", "destination-db", "index1", "index2", "cursor", "iterator" ->
                    integer("0 0 1");
            case "serialized-value" -> Placeholders.replyOf("dump " + key());
            case "data" ->
                    Placeholders.replyOf(
                            command.family() + ".scandump " + key() + " " + draw.below(2));
            case "ifdeq-digest", "ifdne-digest" -> Placeholders.replyOf("digest " + key());
            case "script" -> Scripts.ONE;
            case "sha1" -> Scripts.ONE_SHA;
            case "function" -> draw.word("read write");
            case "function-code" -> Scripts.LIBRARY;
            case "library-name" -> "library";
            case "type" -> draw.word("string hash list set zset stream");
            case "group" -> draw.word("g g g g h");
            case "consumer", "pid" -> draw.boundary() ? draw.string() : draw.word("c d");
            case "stream-id", "last-id", "lastid", "max-deleted-id" -> streamId();
            case "encoding" -> draw.word("u1 i1 u7 u8 i8 i16 u31 i32 u33 u63 i64");
            case "lowerbound", "upperbound" -> draw.percent(70) ? integer() : decimal();
            case "longitude", "latitude" ->
                    unusual()
                            ? draw.word("180 -180 85.05112878 -85.05112878 90 0")
                            : draw.usualDecimal();
            case "error", "error_rate", "probability", "decay", "quantile", "low", "high" ->
                    unusual() ? draw.boundaryDecimal() : draw.word("0.001 0.01 0.1 0.5 0.9 0.99");
            case "capacity", "compression", "numlinks" -> integer("1 4 4 5 8 16 100");
            case "bucketsize",
                    "maxiterations",
                    "width",
                    "depth",
                    "topk",
                    "size",
                    "build-exploration-factor",
                    "dim" ->
                    integer("1 2 2 3 20");
            default -> null;
        };
    }

    private String byType(String type) {
        return switch (type) {
            case "integer", "unix-time" -> integer();
            case "double" -> decimal();
            case "pattern" ->
                    draw.percent(70)
                            ? draw.word("* *1 m* ? [a-m]* # nosort")
                            : Keys.TAG + draw.of(keys.families()) + draw.word(":* :*->f1");
            // Integers only, for the encodings that hold nothing else.
            default ->
                    repetitions > 8 && rangeKind < 2
                            ? (rangeKind == 0 ? "" : "m") + draw.below(8 * repetitions)
                            : draw.string();
        };
    }

    /// One bad number among hundreds would end each long request at its first check.
    private boolean unusual() {
        return draw.boundary() && draw.below(repetitions) < 3;
    }

    private String key() {

        List<String> taken =
                command.name().startsWith("sort")
                        ? List.of("list", "set", "sorted-set")
                        : List.of(command.family());
        return keys.of(draw.of(taken));
    }

    private String integer() {
        return unusual() ? draw.boundaryInteger() : draw.usualInteger();
    }

    private String integer(String usual) {
        return unusual() ? draw.boundaryInteger() : draw.word(usual);
    }

    private String decimal() {
        return unusual() ? draw.boundaryDecimal() : draw.usualDecimal();
    }

    private long timeMs() {
        return Series.START_MS + draw.of(List.of(-1000, 0, 1, 1000, 10_000, 100_000, 10_000_000));
    }

    private String exclusive() {
        return draw.percent(20) ? "(" : "";
    }

    private String streamId() {
        if (unusual()) {
            String large =
                    draw.percent(50)
                            ? "18446744073709551615"
                            : draw.boundaryInteger().replace("-", "");
            return draw.word("N N-N N-* 1-N").replace("N", large);
        }
        return switch (draw.below(8)) {
            case 0 -> draw.word("0 0 0-1 1-*");
            case 1, 2, 3 -> Series.START_MS + "-" + draw.nameNumber();
            default -> draw.nameNumber() + "-1";
        };
    }

    private String rangeBound() {
        String name = command.name();
        int kind =
                name.contains("lex")
                        ? 0
                        : name.contains("score")
                                ? 1
                                : name.matches(".*(rank|revrange)") ? 2 : rangeKind;
        return switch (kind) {
            case 0 -> lexicalBound();
            case 1 -> draw.percent(30) ? draw.word("-inf +inf") : exclusive() + decimal();
            default -> integer();
        };
    }

    private String lexicalBound() {
        return draw.percent(40) ? draw.word("- +") : draw.word("[ (") + draw.string();
    }

    private List<String> vector(boolean binary) {
        int dimension = draw.percent(90) ? 2 : draw.threshold(7);
        if (!binary) {
            return Stream.concat(
                            Stream.of("" + dimension),
                            Stream.generate(this::decimal).limit(dimension))
                    .toList();
        }
        var floats = ByteBuffer.allocate(Float.BYTES * dimension).order(ByteOrder.LITTLE_ENDIAN);
        while (floats.hasRemaining()) {
            floats.putFloat(
                    Float.parseFloat(decimal().replace("inf", "Infinity").replace("nan", "NaN")));
        }
        return List.of(new String(floats.array(), ISO_8859_1));
    }
}
