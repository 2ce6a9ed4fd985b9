// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/// What applications and client libraries commonly send, in the form that [Pipeline] takes. A semicolon separates commands that are sent together.
///
/// The benchmark's mix `social` shows what an unknown application gets, so its commands must not be added here.
final class UsualRequests {
    private static final String TEXT = "a-value-like-many-others,";

    /// A script like those of locks and queues, as one word.
    static final String SCRIPT =
            word(
                    """
                    local owner = redis.call('GET', KEYS[1])
                    if owner then
                      redis.call('HSET', KEYS[2], 'n', cjson.decode(cjson.encode({n = 1})).n)
                      local n = unpack(redis.call('HMGET', KEYS[2], 'n', 'm'))
                      return {tonumber(ARGV[1]) + n, string.format('%s', owner) .. n}
                    end
                    return 0
                    """);

    private static final String RATE_LIMIT =
            word(
                    """
                    local now = redis.call('TIME')[1] * 1000 + math.floor(ARGV[1] / 10)
                    redis.call('ZREMRANGEBYSCORE', KEYS[1], 0, now - 50)
                    if redis.call('ZCARD', KEYS[1]) < 10 then
                      redis.call('ZADD', KEYS[1], now, ARGV[1])
                      return redis.call('PEXPIRE', KEYS[1], 200)
                    end
                    """);

    /// Acknowledges and deletes the oldest pending entry, as a queue's worker does.
    private static final String ACKNOWLEDGE =
            word(
                    """
                    for _, entry in ipairs(redis.call('XPENDING', KEYS[1], 'group', '-', '+', 1)) do
                      if redis.call('XACK', KEYS[1], 'group', entry[1]) == 1 and entry[2] ~= ARGV[1] then
                        redis.call('XDEL', KEYS[1], entry[1])
                      end
                    end
                    return {'done'}
                    """);

    /// Each connection sends this, as client libraries do.
    static final String LOAD_SCRIPT = "SCRIPT LOAD " + ACKNOWLEDGE;

    /// Creates what the other requests need.
    static final List<String> SET_UP =
            List.of(
                    "XGROUP CREATE stream group 0 MKSTREAM",
                    "XGROUP CREATE news readers 0 MKSTREAM");

    /// The rights of an application's user. Each key is compared with the patterns until one matches.
    static final String RIGHTS = "~other:* ~*:* ~?* +@all -@admin";

    /// A read that blocks, and the write of another client that ends the wait.
    record Blocking(String read, String write) {}

    static final List<Blocking> BLOCKING =
            List.of(
                    new Blocking("BLPOP {w}urgent {w}work 10", "RPUSH {w}work " + TEXT),
                    new Blocking(
                            "XREADGROUP GROUP readers one BLOCK 10000 NOACK STREAMS news >",
                            "XADD news MAXLEN 20 * field " + TEXT));

    static final List<String> STRINGS =
            List.of(
                    "SET key:0000000##### xxx",
                    "GET key:0000000#####",
                    "SET k{#}# " + TEXT.repeat(5),
                    "GET k{#}#",
                    "SET session:of:a:user:with:a:long:name:### " + TEXT + " EX 1##",
                    "GET session:of:a:user:with:a:long:name:###",
                    "set k### 1#",
                    "INCR counter:###");

    static final List<String> OTHERS =
            List.of(
                    "PING",
                    "SET page:## " + TEXT.repeat(50) + " PX 1##",
                    "GET page:##",
                    "SETEX item:### 100 " + TEXT,
                    "SET lock:## token NX PX 1#",
                    "DEL k{#}#",
                    "EXISTS k{#}#",
                    "EXPIRE counter:### 100",
                    "MSET {m}### a {m}### b",
                    "MGET {m}### {m}###",
                    "MULTI;INCRBY {m}:## 1#;EXPIRE {m}:## 1 NX;EXEC",
                    "HSET hash:## field# " + TEXT + " count 1#",
                    "HINCRBY hash:## count 1",
                    "HGET hash:## field#",
                    "HMGET hash:## field# count",
                    "HGETALL hash:##",
                    "PEXPIRE hash:## 1###",
                    "LPUSH list element#",
                    "RPUSH list " + TEXT.repeat(4),
                    "LPOP list",
                    "LRANGE list 0 3",
                    "LPUSH recent:## 1#;LTRIM recent:## 0 4",
                    "LPUSH queue job#;BRPOP queue 1;LLEN queue",
                    "SADD set member###",
                    "SISMEMBER set member###",
                    "ZADD sorted 1## member###",
                    "ZRANGE sorted 0 3",
                    "ZADD few:# 1## 1#;ZREM few:# 1#",
                    "ZRANGE few:# 0 3 REV WITHSCORES",
                    "XADD stream MAXLEN ~ 500 * field value",
                    "XREADGROUP GROUP group worker# COUNT 1 STREAMS stream >",
                    "EVALSHA " + sha1(ACKNOWLEDGE) + " 1 stream worker#",
                    // Numbers of each size have their own branches in listpacks and replies.
                    "HSET sums:## a 1### b 1#### c 1###### d 1######## e 1############ f -1##",
                    "HINCRBY sums:## e 1####;HGETALL sums:##",
                    "DECRBY balance:## 1####;SADD ids:## 1####",
                    "EVAL " + SCRIPT + " 2 k{1}# job{1} 1",
                    "EVAL " + RATE_LIMIT + " 1 limit:# 1##");

    private UsualRequests() {}

    private static String sha1(String script) {
        try {
            return HexFormat.of()
                    .formatHex(
                            MessageDigest.getInstance("SHA-1").digest(script.getBytes(US_ASCII)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-1", e);
        }
    }

    /// {@return a script as one word of a [Pipeline]}
    static String word(String script) {
        return script.replace(' ', '\t');
    }
}
