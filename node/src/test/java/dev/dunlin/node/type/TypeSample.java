// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import dev.dunlin.formats.sketch.SketchType;
import dev.dunlin.store.keyspace.ValueType;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.RespClient;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/// A value for the tests of every type. It is built by one command, which runs `count` times.
///
/// In a command, `KEY` is the key, `#` the number of the run, `PAD` a long text, and `SIZE` 3,000
/// times the length of that text.
///
/// @param encoding what OBJECT ENCODING must report
/// @param create runs first, unless it is empty
public record TypeSample(ValueType type, String encoding, String create, String add, int count) {
    public static final int FEW = 3;
    private static final int MANY = 1500;

    /// With this, large samples are saved, dumped and restored in slices.
    static final int PAD_BYTES = 400;

    /// With this, they also migrate in slices, and a snapshot writes inline values in pieces.
    static final int LONG_PAD_BYTES = 3000;

    public static final List<TypeSample> ALL =
            Stream.of(ValueType.values()).flatMap(TypeSample::of).toList();

    private static final String SCRIPT =
            """
            local pad, words = string.rep('p', ARGV[1]), {}
            for i = tonumber(ARGV[2]), tonumber(ARGV[3]) do
              for w = 4, #ARGV do
                words[w - 3] = ARGV[w]:gsub('[#%u]+', {KEY = KEYS[1], ['#'] = i, PAD = pad, SIZE = 3000 * #pad})
              end
              redis.call(unpack(words))
            end
            """;

    private static Stream<TypeSample> of(ValueType type) {
        return switch (type) {
            case STRING ->
                    Stream.of(
                            small(type, "raw", "set KEY #:PAD"),
                            new TypeSample(
                                    type,
                                    "raw",
                                    "setrange KEY SIZE end",
                                    "setrange KEY #00000 #",
                                    FEW));
            case HASH ->
                    Stream.of(
                            small(type, "listpack", "hset KEY f# #"),
                            small(
                                    type,
                                    "listpackex",
                                    "hsetex KEY pxat 400000000000# fields 1 f# #"),
                            large(type, "hashtable", "hset KEY f# PAD"),
                            large(
                                    type,
                                    "hashtable",
                                    "hsetex KEY pxat 4000000000000 fields 1 f# PAD"));
            case LIST ->
                    Stream.of(
                            small(type, "listpack", "rpush KEY #"),
                            large(type, "quicklist", "rpush KEY #:PAD"));
            case SET ->
                    Stream.of(
                            small(type, "intset", "sadd KEY #"),
                            small(type, "listpack", "sadd KEY m#"),
                            large(type, "hashtable", "sadd KEY #:PAD"));
            case SORTED_SET ->
                    Stream.of(
                            small(type, "listpack", "zadd KEY #.5 m#"),
                            large(type, "skiplist", "zadd KEY #.5 #:PAD"));
            case STREAM ->
                    both(type, "stream", "xgroup create KEY g 0 mkstream", "xadd KEY #-1 f PAD");
            case ARRAY -> both(type, "sliced-array", "", "arset KEY #000 PAD");
            case VECTOR_SET ->
                    both(type, "raw", "", "vadd KEY values 2 # 700 #:PAD noquant ef 4 m 4");
            case JSON -> Stream.of(json(1), json(MANY / FEW));
            case SKETCH -> Stream.of(SketchType.values()).flatMap(TypeSample::ofSketch);
        };
    }

    private static TypeSample json(int texts) {
        String add = "json.arrappend KEY $ {\"n#\":[" + "\"PAD\",".repeat(texts) + "#.5]}";
        return new TypeSample(ValueType.JSON, "raw", "json.set KEY $ []", add, FEW);
    }

    private static Stream<TypeSample> ofSketch(SketchType type) {
        return switch (type) {
            case BLOOM_FILTER -> sketches("bf.reserve KEY 0.01 %s", "SIZE", "bf.add KEY #");
            case CUCKOO_FILTER -> sketches("cf.reserve KEY %s", "600000", "cf.add KEY #");
            case COUNT_MIN_SKETCH ->
                    sketches("cms.initbydim KEY %s 2", "80000", "cms.incrby KEY # 1");
            case TOP_K -> sketches("topk.reserve KEY 5 %s 2 0.9", "40000", "topk.add KEY #");
            case T_DIGEST ->
                    sketches("tdigest.create KEY compression %s", "6000", "tdigest.add KEY #");
        };
    }

    private static Stream<TypeSample> sketches(String create, String largeSize, String add) {
        return Stream.of("100", largeSize)
                .map(size ->
                        new TypeSample(ValueType.SKETCH, "raw", create.formatted(size), add, FEW));
    }

    private static Stream<TypeSample> both(
            ValueType type, String encoding, String create, String add) {
        return Stream.of(FEW, MANY)
                .map(count -> new TypeSample(type, encoding, create, add, count));
    }

    private static TypeSample small(ValueType type, String encoding, String add) {
        return new TypeSample(type, encoding, "", add, FEW);
    }

    private static TypeSample large(ValueType type, String encoding, String add) {
        return new TypeSample(type, encoding, "", add, MANY);
    }

    /// {@return its key, which is in slot 15891}
    public String key() {
        return "{t}" + type + ":" + ALL.indexOf(this);
    }

    /// {@return the commands that build it}
    public List<String[]> build(int padBytes) {
        return build(key(), count, padBytes).stream()
                .map(words -> words.toArray(String[]::new))
                .toList();
    }

    /// {@return the commands that build it under another key, and in another size}
    public List<List<String>> build(String key, int runs, int padBytes) {
        List<String> adds = List.of(script(key, add, padBytes, 1, runs));
        return create.isEmpty()
                ? List.of(adds)
                : List.of(List.of(script(key, create, padBytes, 1, 1)), adds);
    }

    /// {@return whether each run adds far more than one element}
    public boolean growsFast() {
        return type == ValueType.STRING || add.length() > 100;
    }

    /// {@return a command that changes it}
    String[] change() {
        return script(key(), add, PAD_BYTES, count + 1, count + 1);
    }

    private static String[] script(String key, String command, int padBytes, int first, int last) {
        return Programs.words(
                "EVAL", SCRIPT, 1, key, padBytes, first, last, command.split(" ", -1));
    }

    /// For tests of other modules: `build PORT` or `change PORT` does that to all samples.
    public static void main(String[] arguments) throws IOException {
        try (var client = new RespClient(Integer.parseInt(arguments[1]))) {
            for (TypeSample sample : ALL) {
                if (arguments[0].equals("change")) {
                    client.call((Object[]) sample.change());
                    continue;
                }
                for (Object[] command : sample.build(PAD_BYTES)) {
                    client.call(command);
                }
            }
        }
    }
}
