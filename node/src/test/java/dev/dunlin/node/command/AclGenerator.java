// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.node.command.docs.CommandRows;
import dev.dunlin.node.command.table.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/// Random rules of users, and random commands for them.
public final class AclGenerator {
    private static final List<String> NAMES =
            List.of("a", "b", "ab", "ba", "a:1", "b:1", "1", "2", "a*", "", "\u00e4");
    private static final List<String> PATTERNS =
            List.of(
                    "*", "a*", "b*", "?", "a", "[ab]", "*:1", "*[0-3]", "[^a]*", "a\\*", "\u00e4",
                    "k*");
    private static final List<String> ODD =
            List.of(
                    "",
                    "x",
                    "+nosuch",
                    "-@nosuch",
                    "%X~a",
                    "%RR~a",
                    "~a b",
                    "&a b",
                    "#short",
                    "+config|nosuch",
                    "+config|get|x",
                    "+get|",
                    "-select|1",
                    "(on)",
                    "()",
                    "<never");

    private final Random random;
    private final List<Command> rows;
    private final boolean databases;

    /// @param rows the commands that both servers have
    /// @param databases whether the other server has rules for databases
    AclGenerator(Random random, List<Command> rows, boolean databases) {
        this.random = random;
        this.rows = rows;
        this.databases = databases;
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    String pick(String... all) {
        return pick(List.of(all));
    }

    String password() {
        return pick("one", "two", "", "with space");
    }

    List<String> rules() {
        List<String> rules =
                new ArrayList<>(
                        random.nextInt(3) == 0
                                ? List.of("reset", "on", "nopass", pick("+@all", "+@all", "-@all"))
                                : List.<String>of());
        for (int i = random.nextInt(6); i > 0; i--) {
            switch (random.nextInt(20)) {
                case 0 ->
                        rules.add(pick("on", "ON", "off", "nopass", "resetpass", "clearselectors"));
                case 1, 2 -> rules.add(pick(">", ">", "<") + password());
                case 3 -> rules.add(pick(ODD));
                case 4 -> rules.add("(" + permission() + " " + permission() + ")");
                case 5, 6 -> rules.addAll(List.of("(+@all", permission(), permission() + ")"));
                default -> rules.add(permission());
            }
        }
        if (random.nextInt(50) == 0) {
            // Only at the end: Redis 7.0 forgets a selector that is open when the next one begins.
            rules.add("(+get");
        }
        return rules;
    }

    private String permission() {
        return switch (random.nextInt(databases ? 13 : 11)) {
            case 0, 1, 2, 3 -> pick("~", "~", "%R~", "%W~", "%rw~") + pick(PATTERNS);
            case 4, 5 -> "&" + pick(PATTERNS);
            case 6, 7 -> pick("+@", "-@") + pick(CommandRows.CATEGORIES);
            case 8 -> pick("+", "-") + pick(rows).name();
            case 9 ->
                    pick(
                            "+get|a",
                            "+select|1",
                            "-GET",
                            "-select",
                            "+config",
                            "-config|set",
                            "-client",
                            "+client|id");
            case 10 ->
                    pick(
                            "allkeys",
                            "resetkeys",
                            "allchannels",
                            "resetchannels",
                            "allcommands",
                            "nocommands");
            default -> pick("alldbs", "resetdbs", "db=0", "db=1,0", "db=2,1", "db=x", "db=-1");
        };
    }

    /// {@return any command, which nobody is going to run}
    List<String> anyCommand() {
        return random.nextBoolean()
                ? pick(List.of(CommandGenerator.values())).next(random)
                : call(pick(rows), () -> pick(NAMES));
    }

    /// {@return a command with as few arguments as it may have}
    public static List<String> call(Command row, Supplier<String> argument) {
        List<String> words = new ArrayList<>(List.of(row.name().split("\\|", -1)));
        while (words.size() < Math.abs(row.arity())) {
            words.add(argument.get());
        }
        return words;
    }

    /// {@return a command whose reply is the same in every server}
    List<String> harmlessCommand() {
        String one = pick(NAMES);
        String two = pick(NAMES);
        return switch (random.nextInt(14)) {
            case 0 -> List.of("GET", one);
            case 1 -> List.of("SET", one, two, pick("GET", "KEEPTTL"));
            case 2 -> List.of(pick("MGET", "DEL", "EXISTS", "RENAME"), one, two);
            case 3 -> List.of(pick("PUBLISH", "SPUBLISH"), one, two);
            case 4 -> List.of("SELECT", pick("0", "1"));
            case 5 -> List.of("SORT", one, pick("BY", "GET", "STORE"), two);
            case 6 ->
                    List.of(
                            "EVAL",
                            "return redis.pcall(unpack(ARGV))",
                            "0",
                            pick("append", "publish", "mget"),
                            one,
                            two);
            case 7 ->
                    List.of("EVAL", "return redis.acl_check_cmd('set', ARGV[1], 1)", "1", one, two);
            case 8 -> List.of("MULTI");
            case 9, 10, 11 -> List.of("EXEC");
            case 12 -> List.of("ACL", "WHOAMI");
            default -> List.of("AUTH", pick("ann", "bob", "nobody"), password());
        };
    }
}
