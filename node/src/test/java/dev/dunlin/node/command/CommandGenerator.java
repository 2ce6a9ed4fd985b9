// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.testkit.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Random commands of one family: mostly sensible, often at the edge, sometimes nonsense.
public enum CommandGenerator implements Family {
    STRINGS {
        @Override
        public List<String> next(Random r) {
            return switch (r.nextInt(30)) {
                case 0 -> words("GET", key(r));
                case 1 -> with(words("SET", key(r), value(r)), setOptions(r));
                case 2 -> words("SETNX", key(r), value(r));
                case 3 -> words("SETEX", key(r), seconds(r), value(r));
                case 4 -> words("PSETEX", key(r), milliseconds(r), value(r));
                case 5 -> words("GETSET", key(r), value(r));
                case 6 -> words("GETDEL", key(r));
                case 7 -> with(words("GETEX", key(r)), getexOptions(r));
                case 8 -> words("APPEND", key(r), value(r));
                case 9 -> words("SETRANGE", key(r), offset(r), value(r));
                case 10, 11 -> words(pick(r, "GETRANGE", "SUBSTR"), key(r), index(r), index(r));
                case 12 -> words("STRLEN", key(r));
                case 13 -> words(pick(r, "INCR", "DECR"), key(r));
                case 14, 15 -> words(pick(r, "INCRBY", "DECRBY"), key(r), integer(r));
                case 16, 17 -> words("INCRBYFLOAT", key(r), decimal(r));
                case 18 -> with(words("MGET"), keys(r, 4));
                case 19 -> with(words(pick(r, "MSET", "MSETNX")), pairs(r, 3));
                case 20, 21 -> with(words("LCS", key(r), key(r)), lcsOptions(r));
                case 22 -> words("SET", key(r), "" + r.nextInt(20000));
                case 23 ->
                        words(
                                "SET",
                                key(r),
                                pick(
                                        r,
                                        "abcabdab",
                                        "xxabyyabdzz",
                                        "ohmytext",
                                        "mynewtext",
                                        longText(r)));
                case 24 -> words("OBJECT", pick(r, "ENCODING", "REFCOUNT", "IDLETIME"), key(r));
                case 25 -> words("DEL", key(r));
                case 26 -> words(pick(r, "TTL", "PTTL", "EXPIRETIME"), key(r));
                case 27 -> words("HSET", key(r), "f", value(r));
                case 28 -> words("SET", key(r), decimal(r));
                default ->
                        nonsense(
                                r,
                                Words.of(
                                        "GET SET SETNX SETEX GETEX APPEND SETRANGE GETRANGE INCRBYFLOAT MSET MSETNX LCS STRLEN INCR INCRBY GETDEL"
                                                + " NOSUCH"));
            };
        }
    },
    HASHES {
        @Override
        public List<String> next(Random r) {
            return switch (r.nextInt(27)) {
                case 0, 1, 2, 3 ->
                        with(words(pick(r, "HSET", "HSET", "HMSET"), hash(r)), fieldPairs(r, 4));
                case 4 -> words("HSETNX", hash(r), field(r), value(r));
                case 5, 6 -> words("HGET", hash(r), field(r));
                case 7 -> with(words("HMGET", hash(r)), fields(r, 4));
                case 8 -> words("HGETALL", hash(r));
                case 9 -> words(pick(r, "HKEYS", "HVALS"), hash(r));
                case 10 -> words("HLEN", hash(r));
                case 11 -> words("HSTRLEN", hash(r), field(r));
                case 12 -> words("HEXISTS", hash(r), field(r));
                case 13, 14 -> with(words("HDEL", hash(r)), fields(r, 5));
                case 15, 16 -> words("HINCRBY", hash(r), field(r), integer(r));
                case 17, 18 -> words("HINCRBYFLOAT", hash(r), field(r), decimal(r));
                case 19 -> with(words("HRANDFIELD", hash(r)), randomOptions(r));
                case 20 ->
                        with(
                                words(
                                        "HSCAN",
                                        hash(r),
                                        pick(r, "0", "0", "0", "-0", "+0", "", "x", "1x")),
                                scanOptions(r, false));
                case 21 -> words("OBJECT", "ENCODING", hash(r));
                case 22 -> r.nextInt(8) == 0 ? words("DEL", hash(r)) : words("TYPE", hash(r));
                case 23 ->
                        with(
                                words("COPY", hash(r), hash(r)),
                                r.nextBoolean() ? words("REPLACE") : words());
                case 24 ->
                        r.nextInt(10) == 0
                                ? words("SET", hash(r), value(r))
                                : words("GET", hash(r));
                case 25 -> with(words("HSET", "large"), fieldPairs(r, 90));
                default ->
                        nonsense(
                                r,
                                Words.of(
                                        "HSET HMSET HGET HDEL HINCRBY HRANDFIELD HSCAN HSETNX HLEN HGETALL"));
            };
        }
    },
    SETS {
        @Override
        public List<String> next(Random r) {
            return SetGenerator.next(r);
        }
    },
    BITMAPS {
        @Override
        public List<String> next(Random r) {
            return BitmapGenerator.next(r);
        }
    },
    HYPER_LOG_LOGS {
        @Override
        public List<String> next(Random r) {
            return HyperLogLogGenerator.next(r);
        }
    },
    LISTS {
        @Override
        public List<String> next(Random r) {
            return ListGenerator.next(r);
        }
    },
    SORTED_SETS {
        @Override
        public List<String> next(Random r) {
            return SortedSetGenerator.next(r);
        }
    },
    PLACES {
        @Override
        public List<String> next(Random r) {
            return GeoGenerator.next(r);
        }
    },
    STREAMS {
        @Override
        public List<String> next(Random r) {
            return StreamGenerator.next(r);
        }
    },
    KEYS {
        @Override
        public List<String> next(Random r) {
            return switch (r.nextInt(32)) {
                case 0, 1, 2 -> words("SET", key(r), value(r));
                case 3 -> with(words("HSET", key(r)), fieldPairs(r, 3));
                case 4 -> with(words(pick(r, "DEL", "UNLINK")), keys(r, 3));
                case 5 -> with(words(pick(r, "EXISTS", "TOUCH")), keys(r, 4));
                case 6 -> words("TYPE", key(r));
                case 7, 8 -> with(words("EXPIRE", key(r), seconds(r)), expireOptions(r));
                case 9 -> with(words("PEXPIRE", key(r), milliseconds(r)), expireOptions(r));
                case 10, 11 -> with(words("EXPIREAT", key(r), unixSeconds(r)), expireOptions(r));
                case 12 -> with(words("PEXPIREAT", key(r), unixMilliseconds(r)), expireOptions(r));
                case 13, 14 -> words(pick(r, "TTL", "PTTL", "EXPIRETIME", "PEXPIRETIME"), key(r));
                case 15 -> words("PERSIST", key(r));
                case 16, 17 -> words(pick(r, "RENAME", "RENAMENX"), key(r), key(r));
                case 18, 19 -> with(words("COPY", key(r), key(r)), copyOptions(r));
                case 20 -> words("MOVE", key(r), database(r));
                case 21 ->
                        r.nextInt(4) == 0
                                ? words("SWAPDB", database(r), database(r))
                                : words("DBSIZE");
                case 22 -> words("SELECT", pick(r, "0", "1", "2", "3"));
                case 23 -> words("KEYS", pattern(r));
                case 24 ->
                        with(
                                words(
                                        "SCAN",
                                        pick(r, "0", "0", "0", "", "-", "99999999999999999999")),
                                scanOptions(r, true));
                case 25 -> words("RANDOMKEY");
                case 26, 27 ->
                        words(
                                "OBJECT",
                                pick(r, "ENCODING", "REFCOUNT", "IDLETIME", "FREQ"),
                                key(r));
                case 28 ->
                        r.nextInt(6) == 0
                                ? with(
                                        words(pick(r, "FLUSHDB", "FLUSHALL")),
                                        pick(
                                                r,
                                                words(),
                                                words("SYNC"),
                                                words("ASYNC"),
                                                words("NOW"),
                                                words("SYNC", "ASYNC")))
                                : words("GET", key(r));
                case 29 ->
                        pick(
                                r,
                                words("OBJECT", "HELP"),
                                words("OBJECT"),
                                words("OBJECT", "NOSUCH", "k"),
                                words("OBJECT", "ENCODING"),
                                words("OBJECT", "help", "me"));
                case 30 -> with(words("SET", key(r), value(r)), setOptions(r));
                default ->
                        nonsense(
                                r,
                                Words.of(
                                        "DEL EXPIRE TTL RENAME COPY MOVE SWAPDB KEYS SCAN OBJECT DBSIZE TYPE PERSIST RANDOMKEY FLUSHDB"));
            };
        }
    },
    PATTERNS {
        @Override
        public List<String> next(Random r) {
            return switch (r.nextInt(5)) {
                case 0 -> words("SET", text(r, "ab-]^\\", 6), "v");
                case 1 -> words("DEL", text(r, "ab-]^\\", 6));
                default -> words("KEYS", text(r, "ab-]^\\[*?\u00ff", 8));
            };
        }
    },
    TRANSACTIONS {
        @Override
        public List<String> next(Random r) {
            return switch (r.nextInt(20)) {
                case 0, 1, 2 -> words("MULTI");
                case 3, 4 -> words("EXEC");
                case 5 -> r.nextInt(3) == 0 ? words("DISCARD") : words("EXEC");
                case 6, 7 -> with(words("WATCH"), keys(r, 3));
                case 8 -> words("UNWATCH");
                case 9 -> words("SET", key(r), value(r));
                case 10 -> words("INCR", key(r));
                case 11 -> words("GET", key(r));
                case 12 -> words("SELECT", pick(r, "0", "1", "9"));
                case 13 ->
                        r.nextInt(3) == 0
                                ? words(pick(r, "FLUSHALL", "FLUSHDB"))
                                : words("DEL", key(r));
                case 14 -> r.nextInt(2) == 0 ? words("SWAPDB", "0", "1") : words("DBSIZE");
                case 15 -> words("PEXPIREAT", key(r), pick(r, "1", "9999999999999"));
                case 16 -> words("SET", key(r), "gone", "PXAT", "1");
                case 17 -> words("HSET", key(r), field(r), value(r));
                case 18 ->
                        r.nextInt(3) == 0
                                ? nonsense(
                                        r, "MULTI", "EXEC", "DISCARD", "WATCH", "UNWATCH", "NOSUCH",
                                        "GET")
                                : words("TTL", key(r));
                default -> words("GETSET", key(r), value(r));
            };
        }
    },
    SERVER {
        @Override
        public List<String> next(Random r) {
            return switch (r.nextInt(24)) {
                case 0 -> words("SET", key(r), value(r));
                case 1 -> with(words("HSET", hash(r)), fieldPairs(r, 3));
                case 2 -> words("PEXPIREAT", key(r), "9999999999999");
                case 3 -> words("SELECT", pick(r, "0", "1"));
                // There are few keys at a time, because a digest reads all of them.
                case 4 -> words("DEBUG", "DIGEST");
                case 5 -> words(r.nextInt(5) == 0 ? "FLUSHALL" : "DBSIZE");
                case 6 -> with(words("DEBUG", "DIGEST-VALUE"), keys(r, 3));
                case 7 -> words("DEBUG", "OBJECT", key(r));
                case 8 ->
                        words(
                                "DEBUG",
                                pick(r, "SLEEP", "ERROR", "NOSUCH"),
                                pick(r, "0", "x", "ERR a b"));
                case 9 -> words("TIME");
                case 10 ->
                        with(
                                words("LOLWUT"),
                                pick(
                                        r,
                                        words(),
                                        words("VERSION", "9"),
                                        words("VERSION", "x"),
                                        words("5", "a")));
                case 11 -> words("LASTSAVE");
                case 12 -> words("SLOWLOG", pick(r, "GET", "LEN", "HELP", "NOSUCH"));
                case 13 ->
                        with(
                                words("SLOWLOG", "GET"),
                                pick(
                                        r,
                                        words("0"),
                                        words("-1"),
                                        words("-2"),
                                        words("x"),
                                        words("1", "2")));
                case 14 ->
                        words(
                                "LATENCY",
                                pick(
                                        r, "LATEST", "DOCTOR", "HELP", "RESET", "HISTORY", "GRAPH",
                                        "NOSUCH"));
                case 15 ->
                        words(
                                "LATENCY",
                                pick(r, "RESET", "HISTORY", "GRAPH", "HISTOGRAM"),
                                pick(r, "nosuch", "command"));
                case 16 ->
                        with(
                                words("MEMORY", "USAGE", key(r)),
                                pick(
                                        r,
                                        words(),
                                        words("SAMPLES", "0"),
                                        words("SAMPLES", "-1"),
                                        words("SAMPLES", "x"),
                                        words("SAMPLES"),
                                        words("X", "1")));
                case 17 -> words("MEMORY", pick(r, "HELP", "PURGE", "USAGE", "NOSUCH"));
                case 18 -> words("COMMAND", pick(r, "HELP", "NOSUCH", "GETKEYS"));
                case 19 ->
                        words(
                                "COMMAND",
                                "LIST",
                                "FILTERBY",
                                pick(r, "PATTERN", "MODULE", "X"),
                                pick(r, "hincr*", "[Cc]onfig*", "nosuch"));
                case 20 ->
                        with(
                                words("COMMAND", "LIST"),
                                pick(
                                        r,
                                        words("FILTERBY"),
                                        words("FILTERBY", "ACLCAT"),
                                        words("FILTERBY", "ACLCAT", "nosuch"),
                                        words("FILTERBY", "aclcat", "transaction"),
                                        words("X", "MODULE", "a")));
                case 21 ->
                        with(
                                words(
                                        "COMMAND",
                                        pick(r, "GETKEYS", "GETKEYSANDFLAGS"),
                                        pick(r, "SET", "MSET", "GET", "PING", "NOSUCH", "DEL")),
                                fields(r, 4));
                case 22 ->
                        words(
                                "COMMAND",
                                pick(r, "INFO", "DOCS"),
                                pick(r, "nosuch", "GET", "config|GET", "get|x", "mset"));
                default ->
                        nonsense(r, "SLOWLOG", "LATENCY", "MEMORY", "COMMAND", "TIME", "LASTSAVE");
            };
        }
    };

    static final String[] STRINGS_OF_ALL_KINDS = {
        "",
        "a",
        "0",
        "-0",
        "1",
        "-1",
        "+1",
        "01",
        " 1",
        "1 ",
        "10",
        "9999",
        "10000",
        "9223372036854775807",
        "-9223372036854775808",
        "9223372036854775808",
        "hello",
        "\0\u0001\u00ff\r\n",
        "3.0",
        "3.14",
        "1e3",
        "nan",
        "inf",
        "x".repeat(44),
        "x".repeat(45),
        "y".repeat(64),
        "z".repeat(65),
        "12345678901234567890",
        "4096",
        "-4097",
        "127",
        "128"
    };

    static List<String> words(String... words) {
        return List.of(words);
    }

    static List<String> with(List<String> start, List<String> more) {
        var all = new ArrayList<>(start);
        all.addAll(more);
        return all;
    }

    @SafeVarargs
    static <T> T pick(Random r, T... from) {
        return from[r.nextInt(from.length)];
    }

    static final String BINARY_KEY = "bin\0\u00ff\r\nkey";
    private static final int PLAIN_KEYS = 9;

    static String key(Random r) {
        return r.nextInt(12) == 0 ? BINARY_KEY : "k" + r.nextInt(PLAIN_KEYS);
    }

    /// {@return `TOUCH` with every key that [#KEYS] uses, which deletes those that have expired}
    static List<String> touchAllKeys() {
        List<String> command = new ArrayList<>(List.of("TOUCH", BINARY_KEY));
        for (int i = 0; i < PLAIN_KEYS; i++) {
            command.add("k" + i);
        }
        return command;
    }

    static String hash(Random r) {
        return r.nextInt(4) == 0 ? "large" : r.nextInt(10) == 0 ? "k1" : "h" + r.nextInt(4);
    }

    static String text(Random r, String alphabet, int max) {
        var text = new StringBuilder();
        for (int i = r.nextInt(max + 1); i > 0; i--) {
            text.append(alphabet.charAt(r.nextInt(alphabet.length())));
        }
        return text.toString();
    }

    static String field(Random r) {
        return switch (r.nextInt(10)) {
            case 0 -> pick(r, STRINGS_OF_ALL_KINDS);
            case 1, 2, 3 -> "" + r.nextInt(40);
            default -> "field" + r.nextInt(r.nextBoolean() ? 10 : 300);
        };
    }

    static String value(Random r) {
        return switch (r.nextInt(4)) {
            case 0 -> "" + (r.nextInt(2000) - 1000);
            case 1 -> "v" + r.nextInt(100);
            case 2 -> r.nextInt(20) == 0 ? "L".repeat(r.nextInt(5000)) : "w" + r.nextLong();
            default -> pick(r, STRINGS_OF_ALL_KINDS);
        };
    }

    static String integer(Random r) {
        return r.nextInt(3) == 0 ? pick(r, STRINGS_OF_ALL_KINDS) : "" + (r.nextInt(4000) - 2000);
    }

    static String decimal(Random r) {
        return switch (r.nextInt(8)) {
            case 0 -> pick(r, STRINGS_OF_ALL_KINDS);
            case 1 ->
                    pick(
                            r,
                            Words.of(
                                    "0x1p3 0x.8 0X1.8P-2 1e4932 1e4933 -1e4932 1e-4950 1e-4960 1e-30 .5 5. . +.5e+1 infinity -inf nan 1e 0x"
                                            + " 1e5x 1_0 0e99999999999 1e99999999999 1e-99999999999 123456789012345678901234567890.12345678901234567890"));
            case 2 -> "" + r.nextDouble();
            case 3 -> "" + r.nextInt(100) + "." + r.nextInt(100);
            case 4 -> "-" + r.nextInt(100) + "." + r.nextInt(100);
            case 5 -> "" + Math.scalb(r.nextDouble(), r.nextInt(200) - 100);
            default -> "0." + r.nextInt(1000);
        };
    }

    static String index(Random r) {
        return r.nextInt(6) == 0 ? pick(r, STRINGS_OF_ALL_KINDS) : "" + (r.nextInt(20) - 10);
    }

    static String offset(Random r) {
        return r.nextInt(6) == 0
                ? pick(
                        r,
                        Words.of(
                                "-1 x 1048574 1048576 536870911 536870912 9223372036854775807 4294967295"))
                : "" + r.nextInt(100);
    }

    static String seconds(Random r) {
        return r.nextInt(6) == 0
                ? pick(
                        r,
                        "0",
                        "-1",
                        "x",
                        "9223372036854775807",
                        "9223372036854775",
                        "9223372036854776",
                        "-9223372036854776",
                        "" + (9_223_370_000_000_000L + secondsApart(r)))
                : "" + (1000 + r.nextInt(100_000_000));
    }

    /// A multiple of seven seconds. The servers read their clocks one after the other, so for two equal times it would be chance
    /// whether GT and LT find the later one greater.
    private static int secondsApart(Random r) {
        return 7 * r.nextInt(100_000);
    }

    static String milliseconds(Random r) {
        return r.nextInt(6) == 0
                ? pick(
                        r,
                        "0",
                        "-1",
                        "1.5",
                        "9223372036854775807",
                        "-9223372036854775808",
                        "" + 1000 * (9_223_370_000_000_000L + secondsApart(r)))
                : "" + (1_000_000 + r.nextLong(100_000_000_000L));
    }

    static String unixSeconds(Random r) {
        return r.nextInt(6) == 0 ? seconds(r) : "" + (4_000_000_000L + r.nextInt(20));
    }

    static String unixMilliseconds(Random r) {
        return r.nextInt(6) == 0 ? milliseconds(r) : "" + (4_000_000_000_000L + r.nextInt(20_000));
    }

    static String database(Random r) {
        return pick(r, Words.of("0 1 2 3 0 1 2 3 4 -1 x 9999999999 99999999999999999999"));
    }

    static String pattern(Random r) {
        return pick(
                r,
                "*",
                "k*",
                "k?",
                "[kb]*",
                "k[0-3]",
                "k[^0-3]",
                "k[3-0]",
                "\\k1",
                "k[1",
                "*[\\]]",
                "**",
                "",
                "*1*",
                "k[",
                "k\\",
                "bin*",
                "*\u00ff*",
                "[^k]*",
                "k[^",
                "?",
                "k1*");
    }

    static List<String> keys(Random r, int max) {
        return many(r, max, () -> key(r));
    }

    static List<String> fields(Random r, int max) {
        return many(r, max, () -> field(r));
    }

    static List<String> many(Random r, int max, java.util.function.Supplier<String> word) {
        var words = new ArrayList<String>();
        for (int i = 1 + r.nextInt(max); i > 0; i--) {
            words.add(word.get());
        }
        return words;
    }

    static List<String> pairs(Random r, int max) {
        var words = new ArrayList<String>();
        for (int i = 1 + r.nextInt(max); i > 0; i--) {
            words.add(key(r));
            words.add(value(r));
        }
        return dropLastAtTimes(r, words);
    }

    static List<String> fieldPairs(Random r, int max) {
        var words = new ArrayList<String>();
        for (int i = 1 + r.nextInt(max); i > 0; i--) {
            words.add(field(r));
            words.add(value(r));
        }
        return dropLastAtTimes(r, words);
    }

    static List<String> dropLastAtTimes(Random r, List<String> words) {
        if (r.nextInt(25) == 0) {
            words.removeLast();
        }
        return words;
    }

    static List<String> options(Random r, int max, List<List<String>> choices) {
        List<String> all = new ArrayList<>();
        for (int i = r.nextInt(max + 1); i > 0; i--) {
            List<String> choice = choices.get(r.nextInt(choices.size()));
            all.addAll(
                    r.nextBoolean() ? choice : choice.stream().map(String::toLowerCase).toList());
        }
        return r.nextInt(15) == 0 && !all.isEmpty() ? all.subList(0, all.size() - 1) : all;
    }

    static List<String> setOptions(Random r) {
        return options(
                r,
                3,
                List.of(
                        words("NX"),
                        words("XX"),
                        words("GET"),
                        words("KEEPTTL"),
                        words("EX", seconds(r)),
                        words("PX", milliseconds(r)),
                        words("EXAT", unixSeconds(r)),
                        words("PXAT", unixMilliseconds(r)),
                        words("PERSIST"),
                        words("bad")));
    }

    static List<String> getexOptions(Random r) {
        return options(
                r,
                2,
                List.of(
                        words("PERSIST"),
                        words("EX", seconds(r)),
                        words("PX", milliseconds(r)),
                        words("EXAT", unixSeconds(r)),
                        words("PXAT", unixMilliseconds(r)),
                        words("KEEPTTL"),
                        words("bad")));
    }

    /// LCS takes 64 bytes at a time.
    private static String longText(Random r) {
        return String.join("", many(r, 260, () -> pick(r, "a", "b", "c", "\u00e9")));
    }

    static List<String> lcsOptions(Random r) {
        return options(
                r,
                4,
                List.of(
                        words("LEN"),
                        words("IDX"),
                        words("IDX"),
                        words("WITHMATCHLEN"),
                        words("MINMATCHLEN", integer(r)),
                        words("MINMATCHLEN", "2")));
    }

    static List<String> expireOptions(Random r) {
        return options(
                r,
                2,
                List.of(
                        words("NX"),
                        words("XX"),
                        words("GT"),
                        words("LT"),
                        words("GT"),
                        words("LT"),
                        words("b\u00ffad")));
    }

    static List<String> copyOptions(Random r) {
        return options(
                r,
                2,
                List.of(
                        words("REPLACE"),
                        words("DB", database(r)),
                        words("DB", "1"),
                        words("bad")));
    }

    static List<String> scanOptions(Random r, boolean typed) {
        return options(
                r,
                3,
                List.of(
                        words("COUNT", "100000"),
                        words("COUNT", integer(r)),
                        words("MATCH", pattern(r)),
                        words("MATCH", "field1*"),
                        typed
                                ? words("TYPE", pick(r, "string", "HASH", "list", "x"))
                                : words("MATCH", "*"),
                        words("bad")));
    }

    static List<String> randomOptions(Random r) {
        return options(
                r,
                1,
                List.of(
                        words("1"),
                        words("3"),
                        words("1000"),
                        words("-5"),
                        words("0"),
                        words(integer(r)),
                        words("3", "WITHVALUES"),
                        words("-3", "WITHVALUES"),
                        words("5000", "WITHVALUES"),
                        words("9223372036854775807", "WITHVALUES"),
                        words("-9223372036854775808"),
                        words("2", "bad"),
                        words("1", "WITHVALUES", "more")));
    }

    static List<String> nonsense(Random r, String... names) {
        List<String> words = new ArrayList<>();
        words.add(pick(r, names));
        for (int i = r.nextInt(6); i > 0; i--) {
            words.add(pick(r, STRINGS_OF_ALL_KINDS));
        }
        return words;
    }
}
