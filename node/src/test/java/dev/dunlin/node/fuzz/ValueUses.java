// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.fuzz;

import dev.dunlin.store.keyspace.ValueType;
import java.util.List;

/// Commands that read all of a value and then change it. `{}` is the key.
final class ValueUses {
    private ValueUses() {}

    /// {@return whether a valid value may refuse some of them, for example because it is full}
    static boolean mayRefuse(ValueType type) {
        return switch (type) {
            case HASH, LIST, SET, SORTED_SET -> false;
            case STRING, STREAM, ARRAY, VECTOR_SET, JSON, SKETCH -> true;
        };
    }

    /// `NAME` is the first group of a stream, or the first element of a vector set. `VECTOR` is that element's.
    static List<String> of(ValueType type) {
        String commands =
                switch (type) {
                    case STRING ->
                            "GET {}; BITCOUNT {}; PFCOUNT {}; PFADD {} a b; INCR {}; APPEND {} more; SETBIT {} 77 1";
                    case HASH ->
                            """
                            HGETALL {}; HSCAN {} 0; HPTTL {} FIELDS 2 a f1; HSET {} b 1; HEXPIRE {} 9 FIELDS 1 b;
                            HDEL {} a f1; HSET {} new LONG
                            """;
                    case LIST ->
                            "LRANGE {} 0 -1; LPOS {} a RANK -1; RPUSH {} LONG; LSET {} 0 7; LREM {} 0 a; LPOP {}";
                    case SET ->
                            "SMEMBERS {}; SADD {} 5000000000; SREM {} 1 a; SADD {} new; SADD {} LONG";
                    case SORTED_SET ->
                            """
                            ZRANGE {} 0 -1 WITHSCORES; ZRANGE {} +inf 1 BYSCORE REV; ZLEXCOUNT {} [a +; ZRANK {} b;
                            ZADD {} 2 new; ZREM {} a; ZPOPMIN {}; ZADD {} 7 LONG
                            """;
                    case STREAM ->
                            """
                            XRANGE {} - +; XREVRANGE {} + -; XINFO STREAM {} FULL; XPENDING {} NAME;
                            XADD {} 1-* f v; XADD {} * f v; XADD {} IDMP producer id * a b;
                            XREADGROUP GROUP NAME c STREAMS {} >; XAUTOCLAIM {} NAME other 0 0; XACK {} NAME 1-1;
                            XDEL {} 1-2; XTRIM {} MAXLEN 4; XGROUP DELCONSUMER {} NAME c
                            """;
                    case ARRAY ->
                            """
                            ARSCAN {} 0 18446744073709551614; ARINFO {}; ARLASTITEMS {} 3; AROP {} 0 9999 SUM;
                            ARINSERT {} a; ARSET {} 1 LONG; ARDEL {} 0 1000
                            """;
                    case VECTOR_SET ->
                            """
                            VINFO {}; VLINKS {} NAME WITHSCORES; VSIM {} ELE NAME WITHSCORES;
                            VSIM {} ELE NAME FILTER .x>1; VADD {} VECTOR new; VSETATTR {} new {"x":2}; VREM {} NAME
                            """;
                    case JSON ->
                            """
                            JSON.GET {}; JSON.TYPE {} $..*; JSON.NUMINCRBY {} $..* 1; JSON.ARRAPPEND {} $..* 1;
                            JSON.SET {} $.new [1]; JSON.DEL {} $..[0]
                            """;
                    case SKETCH ->
                            """
                            BF.INFO {}; BF.MEXISTS {} a b; BF.MADD {} c d e f g h i j; BF.SCANDUMP {} 1;
                            CF.INFO {}; CF.COUNT {} a; CF.INSERT {} ITEMS a a a a a a b c; CF.DEL {} a;
                            CF.COMPACT {}; CF.SCANDUMP {} 1;
                            CMS.QUERY {} a b; CMS.INCRBY {} a 1; CMS.MERGE {} 1 {};
                            TOPK.LIST {} WITHCOUNT; TOPK.INCRBY {} a 1 new 5 b 2;
                            TDIGEST.QUANTILE {} 0.5; TDIGEST.ADD {} 1 2 3; TDIGEST.CDF {} 2;
                            TDIGEST.TRIMMED_MEAN {} 0.1 0.9; TDIGEST.MERGE {} 1 {}
                            """;
                };
        return List.of(commands.strip().replace("LONG", "x".repeat(100)).split(";\\s"));
    }
}
