// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static dev.dunlin.node.command.CommandGenerator.integer;
import static dev.dunlin.node.command.CommandGenerator.many;
import static dev.dunlin.node.command.CommandGenerator.nonsense;
import static dev.dunlin.node.command.CommandGenerator.options;
import static dev.dunlin.node.command.CommandGenerator.pick;
import static dev.dunlin.node.command.CommandGenerator.with;
import static dev.dunlin.node.command.CommandGenerator.words;

import java.util.List;
import java.util.Random;

/// Random commands about streams that Redis has since 8.4.
///
/// Entries get ids far in the future, so both servers generate the same ones and no idempotent id expires.
final class LaterStreamGenerator {
    private static final String FUTURE = "99999999999999-";
    private static final String HOUR_MS = "3600000";

    private LaterStreamGenerator() {}

    /// XADD IDMP and IDMPAUTO, XCFGSET and XIDMPRECORD.
    static List<String> idempotent(Random r) {
        String key = "i" + r.nextInt(3);
        return switch (r.nextInt(20)) {
            case 0, 1 -> words("XADD", key, FUTURE + 1, "first", "entry");
            case 2, 3, 4, 5, 6, 7, 8, 9, 10 -> add(r, key);
            case 11 ->
                    with(
                            words("XCFGSET", key),
                            options(
                                    r,
                                    2,
                                    List.of(
                                            words(
                                                    "IDMP-MAXSIZE",
                                                    pick(r, "3", "3", "5", "100", "0", "x")),
                                            words(
                                                    "idmp-duration",
                                                    pick(r, "100", "100", "200", "86401")),
                                            words("bad"))));
            case 12, 13 ->
                    words(
                            "XIDMPRECORD",
                            key,
                            name(r, "p", 3),
                            name(r, "i", 12),
                            r.nextInt(10) == 0 ? "x" : FUTURE + r.nextInt(30));
            case 14, 15 -> words("XINFO", "STREAM", key);
            case 16 ->
                    r.nextInt(4) == 0
                            ? words("DEL", key)
                            : words("XDEL", key, FUTURE + r.nextInt(30));
            case 17 -> words("COPY", key, "i" + r.nextInt(3), "REPLACE");
            case 18 -> words("XRANGE", key, "-", "+", "COUNT", "5");
            default -> nonsense(r, "XCFGSET", "XIDMPRECORD");
        };
    }

    private static List<String> add(Random r, String key) {
        List<String> option =
                r.nextBoolean()
                        ? words("IDMP", name(r, "p", 3), name(r, "i", 12))
                        : words("idmpauto", name(r, "p", 3));
        List<String> trim =
                pick(
                        r,
                        words(),
                        words(),
                        words("MAXLEN", "" + r.nextInt(40)),
                        words("DELREF", "MAXLEN", "1000"),
                        r.nextInt(5) == 0 ? option : words());
        List<String> command =
                with(
                        words("XADD", key, "NOMKSTREAM"),
                        r.nextBoolean() ? with(option, trim) : with(trim, option));
        command = with(command, words(r.nextInt(30) == 0 ? FUTURE + "*" : "*"));
        for (int i = r.nextInt(2); i >= 0; i--) {
            command =
                    with(
                            command,
                            words(
                                    pick(r, "a", "b"),
                                    pick(r, "1", "", "x".repeat(300), "y".repeat(3000))));
        }
        return command;
    }

    private static String name(Random r, String prefix, int names) {
        return r.nextInt(40) == 0 ? "" : prefix + r.nextInt(names);
    }

    /// XNACK and XREADGROUP CLAIM, among the other commands of groups. A delivery is either new or very old, so its idleness is certain.
    static List<String> released(Random r) {
        String key = "n" + r.nextInt(2);
        String group = pick(r, "g", "g", "g", "h");
        String consumer = pick(r, "alice", "bob", "");
        return switch (r.nextInt(30)) {
            case 0, 1, 2, 3 ->
                    words("XADD", key, "MAXLEN", "30", "1-*", "field", "" + r.nextInt(100));
            case 4 -> words("XGROUP", "CREATE", key, group, "0");
            case 5, 6, 7, 8, 9 -> xnack(r, key, group);
            case 10, 11, 12, 13, 14, 15 -> xreadgroup(r, key, group, consumer);
            case 16, 17 ->
                    with(
                            with(
                                    words("XCLAIM", key, group, consumer, pick(r, "0", HOUR_MS)),
                                    ids(r)),
                            options(
                                    r,
                                    2,
                                    List.of(
                                            words("TIME", "" + (1000 + r.nextInt(3))),
                                            words("JUSTID"),
                                            words("FORCE"))));
            case 18 ->
                    words(
                            "XAUTOCLAIM",
                            key,
                            group,
                            consumer,
                            pick(r, "0", HOUR_MS),
                            "0",
                            "COUNT",
                            "2");
            case 19 -> with(words("XACK", key, group), ids(r));
            case 20 -> words("XDEL", key, id(r));
            case 21 ->
                    words(
                            "XACKDEL",
                            key,
                            group,
                            pick(r, "KEEPREF", "DELREF", "ACKED"),
                            "IDS",
                            "1",
                            id(r));
            case 22 -> words("XPENDING", key, group);
            case 23, 24 ->
                    with(
                            with(
                                    words("XPENDING", key, group),
                                    pick(r, words(), words("IDLE", HOUR_MS))),
                            words("-", "+", "100"));
            case 25 -> words("XINFO", "STREAM", key, "FULL");
            case 26 ->
                    pick(
                            r,
                            words("XGROUP", "DELCONSUMER", key, group, consumer),
                            words("XGROUP", "SETID", key, group, id(r)),
                            words("XINFO", "GROUPS", key));
            case 27 -> r.nextInt(3) == 0 ? words("DEL", key) : words("XLEN", key);
            case 28 ->
                    r.nextInt(4) == 0
                            ? words("COPY", key, "copy", "REPLACE")
                            : words("XINFO", "CONSUMERS", key, group);
            default -> nonsense(r, "XNACK");
        };
    }

    private static String id(Random r) {
        return "1-" + r.nextInt(pick(r, 8, 20, 50));
    }

    private static List<String> ids(Random r) {
        return many(r, 4, () -> id(r));
    }

    private static List<String> xnack(Random r, String key, String group) {
        List<String> ids = r.nextInt(30) == 0 ? words(id(r), "x") : ids(r);
        List<String> named =
                with(words("IDS", r.nextInt(20) == 0 ? integer(r) : "" + ids.size()), ids);
        List<String> options =
                options(
                        r,
                        2,
                        List.of(words("FORCE"), words("RETRYCOUNT", pick(r, "0", "5", "5", "-1"))));
        return with(
                words(
                        "XNACK",
                        key,
                        group,
                        pick(r, "SILENT", "silent", "FAIL", "FAIL", "FATAL", "bad")),
                r.nextInt(4) == 0 ? with(options, named) : with(named, options));
    }

    private static List<String> xreadgroup(Random r, String key, String group, String consumer) {
        List<String> options =
                with(
                        pick(
                                r,
                                words(),
                                words("CLAIM", "0"),
                                words("CLAIM", HOUR_MS),
                                words("claim", HOUR_MS),
                                words("CLAIM", pick(r, "-1", "x", HOUR_MS))),
                        options(
                                r,
                                2,
                                List.of(
                                        words("COUNT", "" + r.nextInt(4)),
                                        words("COUNT", "2"),
                                        words("NOACK"))));
        return with(
                with(words("XREADGROUP", "GROUP", group, consumer), options),
                r.nextInt(6) == 0
                        ? words("STREAMS", "n0", "n1", ">", ">")
                        : words("STREAMS", key, r.nextInt(8) == 0 ? "0" : ">"));
    }
}
