// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.node.command.table.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// A call of each data command that changes something, for [WholeCommandsTest] and [EveryWrite].
final class WriteCases {
    /// Data commands that log nothing in a [CommandHarness] without a cluster.
    static final Set<String> NOT_LOGGED_HERE =
            Set.of(
                    // They have a test of their own.
                    "cluster|flushslot",
                    "trimslots",
                    "receipts|flush",
                    // They need a cluster. The trials of a standby check what they log.
                    "changefeed|archived",
                    "changefeed|loaded",
                    "changefeed|off",
                    "changefeed|on",
                    "standby|apply",
                    "standby|clear",
                    "standby|demote",
                    "standby|pair",
                    "standby|role",
                    // It logs the commands in its arguments. ApplyCommandTest checks that.
                    "changefeed|apply",
                    // It needs another node. One DEL is logged when the keys have arrived there.
                    "migrate",
                    // It is flagged as a write, as in RedisBloom, but only reads.
                    "topk.count");

    /// Other commands that a [CommandHarness] cannot run.
    static final Set<String> NEED_A_NODE =
            Set.of(
                    ("client|pause client|unpause config|resetstat failover hello info memory|doctor memory|malloc-stats"
                                    + " memory|stats psync replconf replicaof role shutdown slaveof sync wait waitaof")
                            .split(" ", -1));

    /// Each line starts with an empty data set.
    private static final String LINES =
            """
            SET k 1 EX 100; SETNX n 1; SETEX k 100 2; PSETEX k 100000 3; GETSET k 4; GETEX k EX 5; APPEND k 0; SETRANGE k 1 1; GETDEL k
            INCR k; DECR k; INCRBY k 2; DECRBY k 3; INCRBYFLOAT k 0.5; INCREX n EX 100; MSET a 1 b 2; MSETNX c 1 d 2; MSETEX 2 a 3 e 4 EX 100
            MSET a 1 b 2; DELIFEQ a 1; DELEX b IFEQ 2; SETBIT a 9 1; BITFIELD a INCRBY u8 0 1 SET u8 8 3; BITOP NOT b a
            PFADD a x y; PFCOUNT a; PFMERGE b a; PFDEBUG TODENSE a
            MSET a 1 b 2 c 3; EXPIRE a 100; PEXPIRE a 200000; EXPIREAT a 4000000000; PEXPIREAT b 4000000000000; PERSIST a; RENAME b x; RENAMENX x y
            MSET a 1 b 2 c 3; COPY a d DB 1; MOVE a 2; SWAPDB 0 1; DEL d; SWAPDB 0 1; UNLINK b; FLUSHDB; FLUSHALL
            SET a 1; RESTORE b 100000 DUMP:a; RESTORE-ASKING c 0 DUMP:a; RPUSH l 2 1; SORT l STORE s
            HSET h a 1 b 2; HMSET h c 3 d 4; HSETNX h e 5; HINCRBY h a 1; HDEL h e; HGETDEL h FIELDS 1 d; HGETEX h EX 100 FIELDS 1 c; HPERSIST h FIELDS 1 c
            HSET h a 1; HEXPIRE h 100 FIELDS 1 a; HPEXPIRE h 200000 FIELDS 1 a; HEXPIREAT h 4000000000 FIELDS 1 a; HPEXPIREAT h 4000000001000 FIELDS 1 a
            HSETEX h EX 100 FIELDS 1 a 1; HSETEX h EX 200 FIELDS 2 a 2 b 2; HSETEX h KEEPTTL FIELDS 2 a 3 c 3; HINCRBYFLOAT h a 0.5
            RPUSH l a b c d e f g h i j k l m n; LPUSH l x; LPUSHX l y; RPUSHX l z; LINSERT l BEFORE a w; LSET l 0 v; LREM l 1 w; LTRIM l 0 -2; LPOP l; RPOP l
            RPUSH l a b c d e f g h i j; LMOVE l m LEFT LEFT; RPOPLPUSH l m; BLMOVE l m LEFT LEFT 1; BRPOPLPUSH l m 1; BLPOP l 1; BRPOP l 1; LMPOP 1 l LEFT; BLMPOP 1 1 l LEFT
            RPUSH l a b c d e; LMOVEM l m LEFT LEFT COUNT 2 BULK; BLMOVEM l l RIGHT RIGHT 1 EXACTLY 3 OBO
            SADD s a b c d e f; SREM s a; SMOVE s t b; SUNIONSTORE u s t; SINTERSTORE i s u; SDIFFSTORE d u t; SPOP s; SPOP u 2
            ZADD z 1 a 2 b 3 c 4 d 5 e; ZINCRBY z 1 e; ZUNIONSTORE u 1 z; ZINTERSTORE i 1 z; ZDIFFSTORE d 1 z; ZRANGESTORE r z 0 1; ZREM z a
            ZADD z 0 a 0 b 0 c 1 d; ZREMRANGEBYSCORE z 1 1; ZREMRANGEBYLEX z [a [a; ZREMRANGEBYRANK z 0 0
            ZADD z 1 a 2 b 3 c 4 d 5 e 6 f 7 g; ZPOPMIN z; ZPOPMAX z; BZPOPMIN z 1; BZPOPMAX z 1; ZMPOP 1 z MIN; BZMPOP 1 1 z MAX
            GEOADD g 1 1 a 1.1 1 b; GEORADIUS g 1 1 99 km STORE r; GEORADIUSBYMEMBER g a 99 km STORE m; GEOSEARCHSTORE s g FROMMEMBER a BYRADIUS 99 km
            XADD x 1 a 1; XADD x 2 a 1; XADD x 3 a 1; XADD x 4 a 1; XDEL x 1; XDELEX x IDS 1 2; XTRIM x MAXLEN 1; XSETID x 9
            XGROUP CREATE x g 0 MKSTREAM; XGROUP CREATECONSUMER x g c; XGROUP DELCONSUMER x g c; XGROUP SETID x g 5; XGROUP DESTROY x g
            XADD x 1 a 1; XADD x 2 a 1; XADD x 3 a 1; XGROUP CREATE x g 0; XREADGROUP GROUP g c STREAMS x >; XCLAIM x g d 0 1 2; XAUTOCLAIM x g e 0 0; XNACK x g FAIL IDS 2 2 3; XACK x g 1; XACKDEL x g IDS 1 2
            XADD x 1 a 1; XCFGSET x IDMP-MAXSIZE 5; XIDMPRECORD x p i 1-0; XADD x IDMP p j * a 1
            ARSET r 0 a b c d; ARMSET r 7 x 9 y; ARDEL r 0; ARDELRANGE r 1 2; ARINSERT r i j; ARSEEK r 20; ARRING q 2 a b c
            VADD v VALUES 2 1 0 a; VADD v VALUES 2 0 1 b; VSETATTR v a {}; VREM v b
            BF.RESERVE b 0.1 9; BF.ADD b a; BF.MADD b c d; BF.INSERT i ITEMS a; BF.LOADCHUNK l CHUNK:BF:b
            CF.RESERVE c 9; CF.ADD c a; CF.ADDNX c b; CF.INSERT c ITEMS d; CF.INSERTNX c ITEMS e; CF.DEL c a; CF.COMPACT c; CF.LOADCHUNK l CHUNK:CF:c
            CMS.INITBYDIM a 9 2; CMS.INITBYDIM b 9 2; CMS.INITBYPROB c 0.1 0.1; CMS.INCRBY a x 1; CMS.MERGE b 1 a
            TOPK.RESERVE t 2; TOPK.ADD t a b c; TOPK.INCRBY t d 5; TOPK.COUNT t a
            TDIGEST.CREATE t; TDIGEST.ADD t 1 2 3; TDIGEST.MERGE m 1 t; TDIGEST.RESET t
            JSON.SET j $ {"n":2,"s":"a"} EX 100; JSON.MSET j $.b true k $ [1]; JSON.MERGE j $ {"m":1}; JSON.TOGGLE j b
            JSON.SET j $ [2]; JSON.NUMINCRBY j $[0] 1; JSON.NUMMULTBY j $[0] 1.5; JSON.NUMPOWBY j $[0] 2
            JSON.SET j $ [1]; JSON.ARRAPPEND j $ 2 3; JSON.ARRINSERT j $ 0 0; JSON.ARRPOP j; JSON.ARRTRIM j $ 1 2
            JSON.SET j $ ["a",1,2,3]; JSON.STRAPPEND j $[0] "b"; JSON.DEL j $[1]; JSON.FORGET j $[1]; JSON.CLEAR j $[1]
            EVAL TWO 0; SCRIPT LOAD TWO; EVALSHA SHA 0; PUBLISH c m; SPUBLISH c m; MULTI; INCR a; INCR b; EXEC
            FUNCTION LOAD LIBRARY; FCALL two 0; FUNCTION RESTORE FUNCTIONS REPLACE; FUNCTION DELETE l; FUNCTION LOAD LIBRARY; FUNCTION FLUSH
            """;

    private static final String TWO = "redis.call('incr', 'a') redis.call('incr', 'b')";

    private static final String EACH_TYPE =
            "FLUSHALL; SET s 1; HSETEX h EX 100 FIELDS 1 a 1; RPUSH l a; SADD e a; ZADD z 1 a; XADD x 1 a 1";

    private WriteCases() {}

    static void run(LogCuts cuts) {
        LINES.lines().forEach(line -> run(cuts, "FLUSHALL; " + line));
        run(cuts, EACH_TYPE);
    }

    /// Calls a row that is no data command, with a key of each common type for all its arguments.
    static void runOnEachType(LogCuts cuts, Command row) {
        for (String key : row.hasKeys() ? List.of("s", "h", "l", "e", "z", "x") : List.of("0")) {
            cuts.runAlone(AclGenerator.call(row, () -> key));
        }
    }

    /// {@return the lines, whose commands are separated by `; `}
    static List<String> lines() {
        return LINES.lines().toList();
    }

    private static void run(LogCuts cuts, String line) {
        run(line, cuts::run, cuts::read);
    }

    /// @param server runs each command
    /// @param reader answers the reads from which some arguments come
    static void run(String line, Consumer<List<String>> server, Reader reader) {
        for (String command : line.split("; ", -1)) {
            List<String> words = new ArrayList<>();
            for (String word : command.split(" ", -1)) {
                words.addAll(expand(reader, word));
            }
            server.accept(words);
        }
    }

    interface Reader {
        Reply read(String... command);
    }

    /// {@return the arguments that a word of a line stands for}
    private static List<String> expand(Reader server, String word) {

        String[] parts = word.split(":", -1);
        return switch (parts[0]) {
            case "TWO" -> List.of(TWO);
            case "SHA" -> List.of(server.read("SCRIPT", "LOAD", TWO).string());
            case "LIBRARY" ->
                    List.of(
                            "#!lua name=l\nredis.register_function('two', function() "
                                    + TWO
                                    + " end)");
            case "FUNCTIONS" -> List.of(server.read("FUNCTION", "DUMP").string());
            case "DUMP" -> List.of(server.read("DUMP", parts[1]).string());
            case "CHUNK" -> {
                List<Reply> chunk = server.read(parts[1] + ".SCANDUMP", parts[2], "0").elements();
                yield List.of(chunk.getFirst().text(), chunk.getLast().string());
            }
            default -> List.of(word);
        };
    }
}
