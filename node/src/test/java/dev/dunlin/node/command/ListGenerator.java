// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static dev.dunlin.node.command.CommandGenerator.STRINGS_OF_ALL_KINDS;
import static dev.dunlin.node.command.CommandGenerator.integer;
import static dev.dunlin.node.command.CommandGenerator.many;
import static dev.dunlin.node.command.CommandGenerator.nonsense;
import static dev.dunlin.node.command.CommandGenerator.options;
import static dev.dunlin.node.command.CommandGenerator.pick;
import static dev.dunlin.node.command.CommandGenerator.value;
import static dev.dunlin.node.command.CommandGenerator.with;
import static dev.dunlin.node.command.CommandGenerator.words;

import dev.dunlin.testkit.Words;
import java.util.List;
import java.util.Random;

/// Random commands about lists: short ones, long ones, and lists of very long elements, with limits that change.
final class ListGenerator {
    private ListGenerator() {}

    static List<String> next(Random r) {
        return switch (r.nextInt(34)) {
            case 0, 1, 2 -> with(words(push(r), list(r)), many(r, 5, () -> element(r)));
            case 3 -> with(words(push(r), "large"), many(r, 60, () -> element(r)));
            case 4 ->
                    with(
                            words(push(r), pick(r, "plain", "large")),
                            many(r, 3, () -> longElement(r)));
            case 5, 6 -> with(words(pop(r), list(r)), r.nextBoolean() ? words() : words(count(r)));
            case 7 -> words("LLEN", list(r));
            case 8, 9, 10 -> words("LRANGE", list(r), index(r), index(r));
            case 11, 12 -> words("LINDEX", list(r), index(r));
            case 13, 14 -> words("LSET", list(r), index(r), anyElement(r));
            case 15, 16, 17 ->
                    words(
                            "LINSERT",
                            list(r),
                            pick(r, "BEFORE", "AFTER", "before", "After", "BEFORE", "x"),
                            element(r),
                            anyElement(r));
            case 18, 19 ->
                    words(
                            "LREM",
                            list(r),
                            pick(r, "0", "1", "-1", "3", "-3", index(r)),
                            element(r));
            case 20 -> words("LTRIM", list(r), trimStart(r), trimStop(r));
            case 21, 22, 23 -> with(words("LPOS", list(r), element(r)), posOptions(r));
            case 24, 25 -> words("LMOVE", list(r), list(r), end(r), end(r));
            case 26 -> words("RPOPLPUSH", list(r), list(r));
            case 27 -> multiplePop(r);
            case 28 -> words("OBJECT", "ENCODING", list(r));
            case 29 ->
                    switch (r.nextInt(8)) {
                        case 0, 1 -> words("DEL", list(r));
                        case 2 -> words("SET", "l1", value(r));
                        case 3 -> words("PEXPIREAT", list(r), "1");
                        case 4 -> words("PEXPIREAT", list(r), "4000000000000");
                        default -> words("TYPE", list(r));
                    };
            case 30 ->
                    with(
                            words("COPY", list(r), list(r)),
                            r.nextBoolean() ? words("REPLACE") : words());
            case 31 ->
                    r.nextInt(4) == 0
                            ? words(
                                    "CONFIG",
                                    "SET",
                                    "list-max-listpack-size",
                                    pick(r, "-2", "-1", "-5", "-9", "5", "40", "1", "0", "x", "-2"))
                            : words("DEBUG", "DIGEST-VALUE", list(r), "large", "plain");
            case 32 ->
                    r.nextInt(3) == 0
                            ? words("RENAME", list(r), list(r))
                            : words("DEBUG", "DIGEST");
            default ->
                    nonsense(
                            r,
                            Words.of(
                                    "LPUSH RPUSHX LPOP LLEN LRANGE LINDEX LSET LINSERT LREM LTRIM LPOS LMOVE RPOPLPUSH"));
        };
    }

    static String list(Random r) {
        return switch (r.nextInt(12)) {
            case 0, 1, 2 -> "large";
            case 3 -> "plain";
            case 4 -> CommandGenerator.BINARY_KEY;
            default -> "l" + r.nextInt(5);
        };
    }

    private static String push(Random r) {
        return pick(r, "LPUSH", "RPUSH", "LPUSH", "RPUSH", "LPUSHX", "RPUSHX");
    }

    private static String pop(Random r) {
        return pick(r, "LPOP", "RPOP");
    }

    private static String end(Random r) {
        return pick(r, "LEFT", "RIGHT", "left", "Right", "LEFT", "RIGHT", "LEFT", "RIGHT", "x");
    }

    private static String count(Random r) {
        return r.nextInt(4) == 0 ? integer(r) : "" + r.nextInt(r.nextInt(10) == 0 ? 2000 : 8);
    }

    private static String element(Random r) {
        return r.nextInt(3) == 0 ? "e" + r.nextInt(30) : value(r);
    }

    private static String longElement(Random r) {
        return pick(r, "a", "bc", "12").repeat(2000 + r.nextInt(4200));
    }

    private static String anyElement(Random r) {
        return r.nextInt(12) == 0 ? longElement(r) : element(r);
    }

    private static String index(Random r) {
        return switch (r.nextInt(8)) {
            case 0 -> pick(r, STRINGS_OF_ALL_KINDS);
            case 1, 2 -> "" + (r.nextInt(4000) - 2000);
            case 3 -> pick(r, "0", "-1");
            default -> "" + (r.nextInt(40) - 20);
        };
    }

    private static String trimStart(Random r) {
        return r.nextInt(5) == 0 ? index(r) : "" + r.nextInt(10);
    }

    private static String trimStop(Random r) {
        return r.nextInt(5) == 0 ? index(r) : "-" + (1 + r.nextInt(10));
    }

    private static List<String> posOptions(Random r) {
        return options(
                r,
                3,
                List.of(
                        words("RANK", pick(r, "1", "2", "-1", "-2", "5", "0", integer(r))),
                        words("RANK", "-9223372036854775808"),
                        words("COUNT", pick(r, "0", "1", "2", "100", integer(r))),
                        words("COUNT", "0"),
                        words("MAXLEN", pick(r, "0", "1", "10", "1000", integer(r))),
                        words("bad")));
    }

    private static List<String> multiplePop(Random r) {
        List<String> keys = many(r, 4, () -> list(r));
        String number =
                r.nextInt(8) == 0
                        // Not the largest possible number, with which a real
                        // server reads past its arguments.
                        ? pick(r, "0", "-1", "x", "2", "100", "")
                        : "" + keys.size();
        return with(
                with(with(words("LMPOP", number), keys), words(end(r))),
                options(
                        r,
                        1,
                        List.of(words("COUNT", count(r)), words("COUNT", "3"), words("bad"))));
    }
}
