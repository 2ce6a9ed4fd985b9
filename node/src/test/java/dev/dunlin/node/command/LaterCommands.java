// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static dev.dunlin.node.command.CommandGenerator.expireOptions;
import static dev.dunlin.node.command.CommandGenerator.field;
import static dev.dunlin.node.command.CommandGenerator.hash;
import static dev.dunlin.node.command.CommandGenerator.integer;
import static dev.dunlin.node.command.CommandGenerator.key;
import static dev.dunlin.node.command.CommandGenerator.many;
import static dev.dunlin.node.command.CommandGenerator.milliseconds;
import static dev.dunlin.node.command.CommandGenerator.nonsense;
import static dev.dunlin.node.command.CommandGenerator.options;
import static dev.dunlin.node.command.CommandGenerator.pick;
import static dev.dunlin.node.command.CommandGenerator.seconds;
import static dev.dunlin.node.command.CommandGenerator.unixMilliseconds;
import static dev.dunlin.node.command.CommandGenerator.unixSeconds;
import static dev.dunlin.node.command.CommandGenerator.value;
import static dev.dunlin.node.command.CommandGenerator.with;
import static dev.dunlin.node.command.CommandGenerator.words;

import dev.dunlin.testkit.Words;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/// Random commands and options that Redis 7.0 does not have, among those that it has. They are only used beside a server that knows them.
enum LaterCommands {
    /// Times of hash fields (Redis 7.4, Valkey 9.0), and HSCAN NOVALUES.
    HASH_FIELD_TIMES(peer -> peer.has("hexpire")) {
        @Override
        List<String> any(Random r) {
            return switch (r.nextInt(20)) {
                case 0, 1 ->
                        timed(
                                r,
                                words(
                                        pick(r, "HEXPIRE", "HEXPIRE", "hexpire"),
                                        hash(r),
                                        seconds(r)));
                case 2, 3 -> timed(r, words("HPEXPIRE", hash(r), milliseconds(r)));
                case 4, 5 -> timed(r, words("HEXPIREAT", hash(r), unixSeconds(r)));
                case 6, 7 -> timed(r, words("HPEXPIREAT", hash(r), unixMilliseconds(r)));
                case 8 -> with(words("HPERSIST", hash(r)), fields(r));
                case 9, 10 ->
                        with(
                                words(
                                        pick(r, "HTTL", "HPTTL", "HEXPIRETIME", "HPEXPIRETIME"),
                                        hash(r)),
                                fields(r));
                case 11 -> with(with(words("HGETEX", hash(r)), time(r, "PERSIST")), fields(r));
                case 12, 13 ->
                        with(
                                with(with(words("HSETEX", hash(r)), when(r)), time(r, "KEEPTTL")),
                                pairs(r));
                case 14 -> with(words("HGETDEL", hash(r)), fields(r));
                case 15 ->
                        words(
                                "HSCAN",
                                hash(r),
                                "0",
                                "COUNT",
                                "100000",
                                pick(r, "NOVALUES", "novalues"));
                case 16 -> words(pick(r, "HGETALL", "TYPE", "HLEN"), hash(r));
                case 17 -> words("COPY", hash(r), hash(r), "REPLACE");
                case 18 ->
                        r.nextInt(5) == 0
                                ? words("DEL", hash(r))
                                : words("HSET", hash(r), field(r), value(r));
                default ->
                        nonsense(
                                r,
                                Words.of("HEXPIRE HPERSIST HTTL HGETEX HSETEX HGETDEL HPEXPIREAT"));
            };
        }
    },

    /// Options after the fields of HEXPIRE, HGETEX and HSETEX.
    HASH_OPTIONS_LAST(peer -> peer.redis() >= 808) {
        @Override
        List<String> any(Random r) {
            return switch (r.nextInt(6)) {
                case 0 ->
                        with(
                                with(words("HEXPIRE", hash(r), seconds(r)), fields(r)),
                                expireOptions(r));
                case 1 -> with(with(words("HGETEX", hash(r)), fields(r)), time(r, "PERSIST"));
                case 2 ->
                        with(
                                with(with(words("HSETEX", hash(r)), when(r)), pairs(r)),
                                time(r, "KEEPTTL"));
                default -> HASH_FIELD_TIMES.any(r);
            };
        }
    },

    /// BITOP DIFF, DIFF1, ANDOR and ONE (Redis 8.2).
    BIT_OPERATIONS(peer -> !peer.isValkey() && peer.redis() >= 802) {
        @Override
        List<String> any(Random r) {
            return r.nextInt(3) > 0
                    ? BitmapGenerator.next(r)
                    : with(
                            words(
                                    "BITOP",
                                    pick(r, "DIFF", "DIFF1", "ANDOR", "ONE", "diff", "One"),
                                    "b" + r.nextInt(8)),
                            many(r, 5, () -> "b" + r.nextInt(8)));
        }
    },

    /// SET IFEQ, DELIFEQ and MSETEX (Valkey 8.1 to 9.1, some of them Redis 8.4).
    CONDITIONS(peer -> peer.valkey() >= 801 || peer.redis() >= 804) {
        @Override
        List<String> any(Random r) {
            return switch (r.nextInt(12)) {
                case 0, 1, 2 ->
                        with(
                                words("SET", key(r), few(r), pick(r, "IFEQ", "ifeq"), few(r)),
                                CommandGenerator.setOptions(r));
                case 3, 4 -> words("DELIFEQ", key(r), few(r));
                case 5, 6, 7 -> msetex(r);
                case 8 -> with(words("MGET"), CommandGenerator.keys(r, 4));
                case 9 -> words(pick(r, "GET", "PEXPIRETIME"), key(r));
                case 10 ->
                        r.nextInt(4) == 0
                                ? words("HSET", key(r), "f", "v")
                                : words("SET", key(r), few(r));
                default -> nonsense(r, "DELIFEQ", "MSETEX", "SET");
            };
        }
    },

    /// DIGEST, DELEX, and SET with IFNE, IFDEQ and IFDNE (Redis 8.4).
    COMPARISONS(peer -> peer.has("delex")) {
        @Override
        List<String> any(Random r) {
            return switch (r.nextInt(12)) {
                case 0, 1, 2 ->
                        with(
                                with(words("SET", key(r), few(r)), comparison(r, false)),
                                CommandGenerator.setOptions(r));
                case 3 ->
                        with(
                                with(words("SET", key(r), few(r)), comparison(r, true)),
                                r.nextBoolean() ? words() : comparison(r, true));
                case 4, 5 ->
                        with(
                                words("DELEX", key(r)),
                                r.nextInt(8) == 0 ? words() : comparison(r, true));
                case 6, 7 -> words(pick(r, "DIGEST", "DIGEST", "GET", "PEXPIRETIME"), key(r));
                // XXH3 has a method of its own for each of several ranges of lengths.
                case 8 ->
                        words(
                                "SET",
                                key(r),
                                "0123456789abcdefghi"
                                        .repeat(120)
                                        .substring(0, r.nextInt(1 << r.nextInt(12))));
                case 9, 10 ->
                        r.nextInt(4) == 0
                                ? words("HSET", key(r), "f", "v")
                                : words("SET", key(r), few(r));
                default -> nonsense(r, "DELEX", "DIGEST");
            };
        }
    },

    /// INCREX (Redis 8.8).
    BOUNDED_COUNTERS(peer -> peer.has("increx")) {
        @Override
        List<String> any(Random r) {
            return switch (r.nextInt(12)) {
                case 0, 1 -> words("SET", key(r), amount(r));
                case 2, 3 -> words(pick(r, "GET", "PEXPIRETIME"), key(r));
                case 4 ->
                        r.nextInt(4) == 0 ? words("HSET", key(r), "f", "v") : words("DEL", key(r));
                case 5 -> nonsense(r, "INCREX");
                default ->
                        with(
                                words("INCREX", key(r)),
                                options(
                                        r,
                                        5,
                                        List.of(
                                                words("BYINT", amount(r)),
                                                words("BYFLOAT", amount(r)),
                                                words("LBOUND", amount(r)),
                                                words("UBOUND", amount(r)),
                                                words("SATURATE"),
                                                words("saturate"),
                                                words("ENX"),
                                                time(r, "PERSIST"))));
            };
        }
    },

    /// AGGREGATE COUNT (Redis 8.8).
    COUNTED_MEMBERS(peer -> !peer.isValkey() && peer.redis() >= 808) {
        @Override
        List<String> any(Random r) {
            List<String> command = new ArrayList<>(SortedSetGenerator.next(r));
            if (command.getFirst().matches("Z(UNION|INTER)(STORE)?")) {
                command.addAll(words("AGGREGATE", "COUNT"));
            }
            return command;
        }
    },

    /// BYPOLYGON (Valkey 9.0). The order of places is defined only with ASC or DESC.
    POLYGONS(peer -> peer.valkey() >= 900) {
        @Override
        List<String> any(Random r) {
            int area = r.nextInt(4);
            if (r.nextInt(3) == 0) {
                return with(
                        with(words("GEOADD", "g" + area), position(r, area)),
                        words("m" + r.nextInt(300)));
            }
            int vertices = 2 + r.nextInt(7);
            List<String> polygon = words("BYPOLYGON", count(r, vertices));
            for (int i = 0; i < vertices; i++) {
                polygon = with(polygon, position(r, area));
            }
            if (r.nextInt(5) == 0) {
                return with(words("GEOSEARCHSTORE", "t0", "g" + area), polygon);
            }
            return with(
                    with(words("GEOSEARCH", "g" + area, pick(r, "ASC", "DESC")), polygon),
                    options(
                            r,
                            2,
                            List.of(
                                    words("WITHDIST"),
                                    words("WITHHASH"),
                                    words("COUNT", "3"),
                                    words("BYRADIUS", "1", "km"))));
        }
    },

    /// XDELEX, XACKDEL and what happens to references when entries are trimmed (Redis 8.2).
    STREAM_REFERENCES(peer -> peer.has("xdelex")) {
        @Override
        List<String> any(Random r) {
            // Streams of their own, because they have a known difference.
            String stream = "trimmed" + r.nextInt(3);
            return switch (r.nextInt(12)) {
                case 0, 1 -> with(with(words("XDELEX", stream), references(r)), ids(r));
                case 2, 3 ->
                        with(
                                with(words("XACKDEL", stream, pick(r, "g", "h")), references(r)),
                                ids(r));
                case 4 -> with(with(words("XADD", stream), trims(r)), words("40-*", "a", "b"));
                case 5 -> with(words("XTRIM", stream), trims(r));
                default -> {
                    // Redis 8.2 still waits for a group that is gone to acknowledge entries.
                    List<String> command = StreamGenerator.next(r);
                    yield command.contains("DESTROY")
                            ? words("XLEN", stream)
                            : command.stream()
                                    .map(word ->
                                            word.replaceAll("^(s[012]|k1)$", "trimmed$1")
                                                    .replace("trimmeds", "trimmed"))
                                    .toList();
                }
            };
        }
    },

    /// XADD IDMP (Redis 8.6).
    IDEMPOTENT_ADDS(peer -> peer.has("xcfgset")) {
        @Override
        List<String> any(Random r) {
            return LaterStreamGenerator.idempotent(r);
        }
    },

    /// XNACK (Redis 8.8) and XREADGROUP CLAIM.
    RELEASED_ENTRIES(peer -> peer.has("xnack")) {
        @Override
        List<String> any(Random r) {
            return LaterStreamGenerator.released(r);
        }
    },

    /// Arrays (Redis 8.8).
    ARRAYS(peer -> peer.has("arset")) {
        @Override
        List<String> any(Random r) {
            return ArrayGenerator.next(r);
        }
    },

    /// VRANGE (Redis 8.4).
    VECTOR_RANGES(peer -> peer.has("vrange")) {
        @Override
        List<String> any(Random r) {
            String set = "v" + r.nextInt(3);
            return switch (r.nextInt(12)) {
                case 0, 1, 2 ->
                        words("VADD", set, "VALUES", "2", "1", "" + r.nextInt(9), element(r));
                case 3 -> words("VREM", set, element(r));
                case 4 -> r.nextInt(30) == 0 ? words("SET", set, "text") : words("VCARD", set);
                case 5 -> r.nextInt(10) == 0 ? words("DEL", set) : words("VRANGE", set, "-", "+");
                default ->
                        with(
                                words("VRANGE", set, bound(r), bound(r)),
                                pick(r, words(), words("" + (r.nextInt(9) - 2)), words("x")));
            };
        }
    },

    BLOOM_FILTERS(peer -> peer.has("bf.add")) {
        @Override
        List<String> any(Random r) {
            return SketchGenerator.bloom(r);
        }
    },
    CUCKOO_FILTERS(peer -> peer.has("cf.add")) {
        @Override
        List<String> any(Random r) {
            return SketchGenerator.cuckoo(r);
        }
    },
    COUNT_MIN_SKETCHES(peer -> peer.has("cms.query")) {
        @Override
        List<String> any(Random r) {
            return SketchGenerator.countMin(r);
        }
    },
    TOP_K(peer -> peer.has("topk.add")) {
        @Override
        List<String> any(Random r) {
            return SketchGenerator.topK(r);
        }
    },
    T_DIGESTS(peer -> peer.has("tdigest.add")) {
        @Override
        List<String> any(Random r) {
            return SketchGenerator.tDigest(r);
        }
    },
    JSON(peer -> peer.has("json.merge")) {
        @Override
        List<String> any(Random r) {
            return JsonGenerator.next(r);
        }
    };

    @SuppressWarnings("ImmutableEnumChecker") // It only asks what the server has.
    private final Predicate<Peer> exists;

    LaterCommands(Predicate<Peer> exists) {
        this.exists = exists;
    }

    abstract List<String> any(Random r);

    /// {@return the families that this server has, each without the commands that it does not have}
    static List<Family> knownTo(Peer peer) {
        return Arrays.stream(values())
                .filter(family -> family.exists.test(peer))
                .<Family>map(family -> new Known(family, peer))
                .toList();
    }

    private record Known(LaterCommands family, Peer peer) implements Family {
        @Override
        public List<String> next(Random random) {
            List<String> command = family.any(random);
            while (!peer.has(command.getFirst())) {
                command = family.any(random);
            }
            return command;
        }

        @Override
        public String toString() {
            return family.toString();
        }
    }

    private static List<String> timed(Random r, List<String> start) {
        List<String> condition = r.nextInt(3) > 0 ? words() : expireOptions(r);
        return with(with(start, condition), fields(r));
    }

    private static List<String> fields(Random r) {
        List<String> fields = many(r, 4, () -> field(r));
        return with(words(pick(r, "FIELDS", "FIELDS", "fields"), count(r, fields.size())), fields);
    }

    private static List<String> pairs(Random r) {
        List<String> pairs = CommandGenerator.fieldPairs(r, 3);
        return with(words("FIELDS", count(r, pairs.size() / 2)), pairs);
    }

    private static String count(Random r, int right) {
        return r.nextInt(12) == 0 ? integer(r) : "" + right;
    }

    private static List<String> when(Random r) {
        return pick(r, words(), words(), words("FNX"), words("FXX"), words("fnx"));
    }

    private static List<String> time(Random r, String other) {
        return pick(
                r,
                words(),
                words(),
                words("EX", seconds(r)),
                words("PX", milliseconds(r)),
                words("EXAT", unixSeconds(r)),
                words("PXAT", unixMilliseconds(r)),
                words(other),
                words("bad"));
    }

    private static String few(Random r) {
        return pick(r, "a", "b", "10", "", "x".repeat(70));
    }

    /// @param anyLength whether a digest may have the wrong length. Redis 8.8 answers twice if such a SET also has GET.
    private static List<String> comparison(Random r, boolean anyLength) {
        if (r.nextBoolean()) {
            return words(pick(r, "IFEQ", "IFNE", "ifne"), few(r));
        }
        // The digests of "a" and of the empty string.
        String digest =
                pick(r, "e6c632b61e964e1f", "E6C632B61E964E1F", "2d06800538d394c2", "z".repeat(16));
        return words(
                pick(r, "IFDEQ", "IFDNE", "ifdeq"),
                anyLength && r.nextInt(8) == 0 ? few(r) : digest);
    }

    private static String element(Random r) {
        return pick(r, "", "a", "ab", "\u00ff") + (r.nextBoolean() ? "" : r.nextInt(20));
    }

    private static String bound(Random r) {
        return r.nextInt(4) == 0
                ? pick(r, "-", "+", "", "a", "-a")
                : pick(r, "[", "(") + element(r);
    }

    private static String amount(Random r) {
        return r.nextInt(4) > 0
                ? "" + (r.nextInt(21) - 10)
                : pick(
                        r,
                        "0.25",
                        "-1.5",
                        "1e30",
                        "inf",
                        "-inf",
                        "x",
                        "" + Long.MAX_VALUE,
                        "" + Long.MIN_VALUE);
    }

    /// {@return a position in one of four areas, which are from some hundred metres to some thousand kilometres wide}
    private static List<String> position(Random r, int area) {
        double degrees = 0.004 * Math.pow(20, area);
        return words(
                "" + (r.nextDouble(-degrees, degrees) + 13 - 6 * area),
                "" + (r.nextDouble(-degrees, degrees) + 52 - 20 * area));
    }

    private static List<String> msetex(Random r) {
        List<String> pairs = CommandGenerator.pairs(r, 3);
        return with(
                with(words("MSETEX", count(r, pairs.size() / 2)), pairs),
                options(
                        r,
                        2,
                        List.of(
                                words("NX"),
                                words("XX"),
                                words("KEEPTTL"),
                                words("EX", seconds(r)),
                                words("PXAT", unixMilliseconds(r)),
                                words("bad"))));
    }

    private static List<String> references(Random r) {
        return pick(r, words(), words("KEEPREF"), words("DELREF"), words("ACKED"), words("acked"));
    }

    /// Redis 8.2 does not look further when entries that were not acknowledged stay in one part of a long stream, unless all are to go.
    private static List<String> trims(Random r) {
        List<String> rule = references(r);
        boolean acknowledged = rule.stream().anyMatch("acked"::equalsIgnoreCase);
        int length = acknowledged ? 0 : r.nextInt(30);
        return with(
                rule, pick(r, words("MAXLEN", "" + length), words("MINID", "" + r.nextInt(42))));
    }

    private static List<String> ids(Random r) {
        List<String> ids = many(r, 4, () -> r.nextInt(42) + "-" + r.nextInt(3));
        return with(words("IDS", count(r, ids.size())), ids);
    }
}
