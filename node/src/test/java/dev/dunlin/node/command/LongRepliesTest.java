// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static dev.dunlin.node.resp.ReplyWriter.SHORT_BYTES_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A write whose reply is long waits for room before it changes anything.
class LongRepliesTest {
    private static final int MANY = 40_000;

    /// Writes that return one or two numbers, an id, or the name of a library.
    private static final Set<String> ALWAYS_SHORT =
            Set.of("function|load", "hincrbyfloat", "incrbyfloat", "increx", "xadd", "zincrby");

    private static final String LIST = "RPUSH k ~a ~b ~c; ";
    private static final String SORTED = "ZADD k 1 ~a 2 ~b 3 ~c; ";
    private static final String STREAM =
            "XADD k 1 f a; XADD k 2 f ~b; XADD k 3 f ~c; XGROUP CREATE k g 0; ";
    private static final String PENDING = STREAM + "XREADGROUP GROUP g c STREAMS k >; ";
    private static final String TOP = "TOPK.RESERVE k 2 50 4 0.9; TOPK.ADD k ~a ~b; ";

    /// The last command of each line has the long reply. See [#words] for the notation.
    private static final List<String> CASES =
            List.of(
                    "SET k ~a; GETDEL k",
                    "SET k ~a; GETSET k b",
                    "SET k ~a; GETEX k EX 100",
                    "SET k ~a; SET k b GET EX 100",
                    "BITFIELD k *INCRBY,i64,0,1000000000000",
                    "HSET k a 1 b ~b c ~c; HGETDEL k FIELDS 3 a b c",
                    "HSET k a ~a; HGETDEL k FIELDS 1 a",
                    "HSET k a 1 b ~b c ~c; HGETEX k EX 100 FIELDS 3 a b c",
                    "HSET k a 1; HEXPIRE k 100 FIELDS # *a",
                    "HSET k a 1; HPEXPIRE k 100000 FIELDS # *a",
                    "HSET k a 1; HEXPIREAT k 4000000000 FIELDS # *a",
                    "HSET k a 1; HPEXPIREAT k 4000000000000 FIELDS # *a",
                    "HSETEX k EX 100 FIELDS 1 a 1; HPERSIST k FIELDS # *a",
                    LIST + "LPOP k 2",
                    LIST + "RPOP k",
                    LIST + "BLPOP k 1",
                    LIST + "BRPOP k 1",
                    LIST + "LMPOP 1 k LEFT COUNT 3",
                    LIST + "BLMPOP 1 1 k LEFT COUNT 3",
                    LIST + "LMOVE k m LEFT LEFT",
                    LIST + "BLMOVE k k LEFT RIGHT 1",
                    LIST + "RPOPLPUSH k m",
                    LIST + "BRPOPLPUSH k m 1",
                    LIST + "LMOVEM k m LEFT LEFT COUNT 2 BULK",
                    LIST + "BLMOVEM k k LEFT RIGHT 1 EXACTLY 3 OBO",
                    LIST + "SORT k ALPHA",
                    "SADD k ~a ~b; SPOP k",
                    "SADD k ~a ~b; SPOP k 2",
                    "SADD k ~a ~b c d e f g h i j k l m n o p q r s t u v w x y z; SPOP k 25",
                    SORTED + "ZPOPMIN k 2",
                    SORTED + "ZPOPMAX k",
                    SORTED + "BZPOPMIN k 1",
                    SORTED + "BZPOPMAX k 1",
                    SORTED + "ZMPOP 1 k MIN COUNT 3",
                    SORTED + "BZMPOP 1 1 k MAX COUNT 2",
                    "GEOADD k 1 1 ~a 1 1 b; GEORADIUS k 1 1 9 km",
                    "GEOADD k 1 1 ~a 1 1 b; GEORADIUSBYMEMBER k b 9 km",
                    STREAM + "XREADGROUP GROUP g c STREAMS k >",
                    STREAM + "XREADGROUP GROUP g c COUNT 3 STREAMS k >",
                    PENDING + "XREADGROUP GROUP g c COUNT 3 STREAMS k 0",
                    PENDING + "XREADGROUP GROUP g d COUNT 3 CLAIM 0 STREAMS k >",
                    PENDING + "XCLAIM k g d 0 1 2 3",
                    STREAM + "XCLAIM k g d 0 1 2 3 FORCE LASTID 3",
                    PENDING + "XDEL k 1; XAUTOCLAIM k g d 0 0",
                    STREAM + "XDELEX k IDS # *1",
                    PENDING + "XACKDEL k g IDS # *1",
                    "BF.MADD k *a",
                    "BF.INSERT k ITEMS *a",
                    "CF.INSERT k CAPACITY 8 ITEMS a; CF.INSERTNX k ITEMS b *a",
                    "CF.RESERVE k 8 EXPANSION 0 MAXITERATIONS 1; CF.INSERT k ITEMS *a",
                    "CMS.INITBYDIM k 9 2; CMS.INCRBY k *a,1",
                    TOP + "TOPK.ADD k c c d d",
                    TOP + "TOPK.INCRBY k c 9 d 9",
                    TOP + "TOPK.COUNT k *a",
                    "JSON.SET k $ [1,\"~a\"]; JSON.ARRPOP k",
                    "JSON.SET k $ [[1],[\"~a\"],[],2]; JSON.ARRPOP k $[*] 0",
                    "JSON.SET k $ @[1]; JSON.ARRAPPEND k $[*] 1",
                    "JSON.SET k $ @[1]; JSON.ARRINSERT k $[*] 0 1",
                    "JSON.SET k $ @[1]; JSON.ARRTRIM k $[*] 1 1",
                    "JSON.SET k $ @\"a\"; JSON.STRAPPEND k $[*] \"b\"",
                    "JSON.SET k $ @true; JSON.TOGGLE k $[*]",
                    "JSON.SET k $ @100; JSON.NUMINCRBY k $[*] 1",
                    "JSON.SET k $ @100; JSON.NUMMULTBY k $[*] 2",
                    "JSON.SET k $ @100; JSON.NUMPOWBY k $[*] 2");

    @AutoClose private final CommandHarness node = new CommandHarness(false);
    private final Client client = node.client();
    private long roomBytes = Long.MAX_VALUE;

    LongRepliesTest() {
        node.room =
                (_, _, ownBytes) -> {
                    if (ownBytes > roomBytes) {
                        throw new ReplyWriter.NoRoom();
                    }
                };
    }

    static List<String> cases() {
        return CASES;
    }

    /// `~a` is a long string. `*a,b` repeats the words `a b` many times, and `#` is how often. `@x` is a JSON array of many `x`.
    private static List<String> words(String command) {
        List<String> words = new ArrayList<>();
        for (String word : command.split(" ", -1)) {
            List<String> many = Collections.nCopies(MANY, word.substring(1));
            switch (word.charAt(0)) {
                case '*' -> many.forEach(part -> words.addAll(List.of(part.split(",", -1))));
                case '@' -> words.add("[" + String.join(",", many) + "]");
                case '#' -> words.add(Integer.toString(MANY));
                default -> words.add(word.replace("~", "x".repeat(4 * SHORT_BYTES_MAX)));
            }
        }
        return words;
    }

    /// {@return the last command of a line, after the others have run}
    private List<String> prepare(String line) {
        List<String> commands = List.of(line.split("; ", -1));
        for (String command : commands.subList(0, commands.size() - 1)) {
            assertThat(node.call(client, words(command)).isError()).as(command).isFalse();
        }
        node.takeLog();
        return words(commands.getLast());
    }

    private String digest() {
        return node.call(client, "DEBUG", "DIGEST").text();
    }

    @Test
    void givenTheCommandTable_whenAWriteReturnsAStringOrAnArray_thenItHasACaseHere() {
        Set<String> notRun = new TreeSet<>();
        Set<String> needed = new TreeSet<>();
        node.commands().allRows().stream()
                .filter(row -> row.has(Flag.WRITE))
                .forEach(row -> notRun.add(row.name()));
        for (String line : WriteCases.lines()) {
            WriteCases.run(
                    "FLUSHALL; " + line,
                    command -> {
                        char type = node.call(client, command).type();
                        Command row = client.lastCommand();
                        if (row != null && row.has(Flag.WRITE)) {
                            notRun.remove(row.name());
                            if (type == '$' || type == '*') {
                                needed.add(row.name());
                            }
                        }
                    },
                    command -> node.call(client, command));
        }
        for (String line : CASES) {
            String last = List.of(line.split("; ", -1)).getLast();
            needed.remove(last.substring(0, last.indexOf(' ')).toLowerCase(Locale.ROOT));
        }

        assertThat(notRun)
                .as("writes without a line in WriteCases")
                .isSubsetOf(WriteCases.NOT_LOGGED_HERE);
        assertThat(needed).as("writes without a case").isEqualTo(ALWAYS_SHORT);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void givenRoomForHalfOfTheReply_whenAWriteRuns_thenItWaitsWithoutAChange(String line) {
        int wholeBytes = node.run(client, prepare(line)).length;
        assertThat(wholeBytes).isGreaterThan(2 * SHORT_BYTES_MAX);
        node.call(client, "FLUSHALL");
        List<String> command = prepare(line);
        String before = digest();
        long changes = node.keyspace.changes();

        roomBytes = wholeBytes / 2 - 100L;
        assertThat(node.run(client, command).length).as("bytes of the reply").isZero();

        assertThat(node.takeLog().size()).as("logged commands").isZero();
        assertThat(node.keyspace.changes()).isEqualTo(changes);
        assertThat(digest()).isEqualTo(before);
        roomBytes = 4L * wholeBytes;
        // SPOP may leave one of its two long members.
        assertThat(node.run(client, command).length)
                .isBetween(
                        line.endsWith("SPOP k 25") ? wholeBytes / 3 : wholeBytes, 3 * wholeBytes);
    }

    static Stream<String> casesWithExpiry() {
        return Stream.of(
                LIST + "SET old 1 PX 1; BLPOP old k 1",
                LIST + "SET old 1 PX 1; LMOVE k old LEFT LEFT",
                "HSET k a ~a old 1; HPEXPIRE k 1 FIELDS 1 old; HGETDEL k FIELDS 1 a");
    }

    @ParameterizedTest
    @MethodSource("casesWithExpiry")
    void givenSomethingExpired_whenAWriteFindsIt_thenOnlyItsDeletionPrecedesTheWait(String line) {
        List<String> command = prepare(line);
        node.nowMs += 2;

        roomBytes = SHORT_BYTES_MAX;
        assertThat(node.run(client, command).length).isZero();

        assertThat(node.takeLog()).singleElement().asString().matches("0: (DEL|UNLINK|HDEL k) old");
        roomBytes = Long.MAX_VALUE;
        assertThat(node.run(client, command).length).isGreaterThan(4 * SHORT_BYTES_MAX);
    }
}
