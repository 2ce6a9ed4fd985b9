// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.traffic;

import java.util.List;
import java.util.Locale;

/// The requests of one kind of application. A request is a few steps, and each step waits for the reply to the one before; see [Step].
public enum Mix {
    /// Sessions, a cache, rate limits, carts and a leaderboard.
    WEB(
            2,
            List.of(
                    request(25, "HGETALL session:<user>", "EXPIRE session:<user> 1800"),
                    request(
                            8,
                            "HSET session:<user> user <user> csrf <text=32-32> seen <ms>",
                            "EXPIRE session:<user> 1800"),
                    request(25, "GET page:<user>", "GET flags:<group>"),
                    request(10, "GET page:<user>", "SET page:<user> <text=100-2000> EX 60"),
                    request(
                            5,
                            "MGET item:{<group>}:<n> item:{<group>}:<n> item:{<group>}:<n>",
                            "SETEX item:{<group>}:<n> 300 <text=20-300>"),
                    request(
                            8,
                            "MULTI ; INCR hits:<user> ; EXPIRE hits:<user> 10 NX ; EXEC",
                            "EXISTS revoked:<id>"),
                    request(6, "EVAL %SLIDING_WINDOW 1 window:<user> 20 10000 <id>"),
                    request(
                            5,
                            "HINCRBY cart:<user> item<n> 1",
                            "EXPIRE cart:<user> 3600",
                            "HGETALL cart:<user>"),
                    request(
                            4,
                            "ZADD board:<group> GT <n> <user>",
                            "ZRANGE board:<group> 0 9 REV WITHSCORES"),
                    request(
                            2,
                            "XADD audit:<group> MAXLEN ~ 1000 * user <user> action <text=5-40>",
                            "DEL cart:<user>"),
                    request(
                            2,
                            "LPUSH recent:<user> <n>",
                            "LTRIM recent:<user> 0 19",
                            "LRANGE recent:<user> 0 -1"))),

    /// Idempotent payments, locks, balances and an event stream.
    PAYMENTS(
            2,
            List.of(
                    request(
                            30,
                            "EVALSHA @ADMIT_PAYMENT 3 rate:{<user>} claim:{<user>}:<id> velocity:{<user>} <text=60-200> <n>",
                            "EVALSHA @STORE_REPLY 1 claim:{<user>}:<id> <text=40-120>"),
                    request(
                            15,
                            "SET lock:<user> <id> NX PX 5000",
                            "HINCRBY account:<user> cents <n>",
                            "EVALSHA @UNLOCK 1 lock:<user> <id>"),
                    request(30, "HMGET account:<user> cents currency", "GET rate:<group>"),
                    request(
                            15,
                            "EVALSHA @ADD_EVENT 1 events:<group> <text=80-300>",
                            "XREADGROUP GROUP workers one COUNT 1 STREAMS events:<group> >",
                            "EVALSHA @FINISH_EVENT 1 events:<group>"),
                    request(
                            10,
                            "MULTI ; DECRBY budget:{<group>} <n> ; SADD payers:{<group>} <user> ; EXEC",
                            "SISMEMBER blocked:<group> <user>"))),

    /// Job queues in the style of Sidekiq and BullMQ, over RESP3.
    JOBS(
            3,
            List.of(
                    request(
                            30,
                            "MULTI ; SADD queues:{<group>} default ; LPUSH queue:{<group>} <text=150-600> ; EXEC",
                            "BRPOP queue:{<group>} 2",
                            "INCRBY processed:<group> 1"),
                    request(
                            20,
                            "EVALSHA @ADD_JOB 3 job:{<group>} wait:{<group>} log:{<group>} <text=50-400> <ms>",
                            "EVALSHA @TAKE_JOB 3 job:{<group>} wait:{<group>} active:{<group>} <id>",
                            "EVALSHA @FINISH_JOB 2 job:{<group>} active:{<group>}"),
                    request(
                            10,
                            "ZADD schedule:<group> <ms> <id>",
                            "ZRANGEBYSCORE schedule:<group> -inf <ms> LIMIT 0 1",
                            "ZREM schedule:<group> <id>"),
                    request(
                            10,
                            "MULTI ; HSET worker:<group> busy <n> beat <ms> ; EXPIRE worker:<group> 60 ; EXEC"),
                    request(15, "SET result:<id> <text=30-200> EX 30", "GET result:<id>"),
                    request(
                            15,
                            "LLEN queue:{<group>}",
                            "SMEMBERS queues:{<group>}",
                            "HGETALL worker:<group>"))),

    /// Feeds and counters. Dunlin's warm-up and recording must not be tuned for this mix, so that it shows what an unknown application gets.
    SOCIAL(
            2,
            List.of(
                    request(
                            25,
                            "ZREVRANGEBYSCORE feed:<user> +inf -inf LIMIT 0 20",
                            "GETEX profile:<user> EX 600"),
                    request(
                            12,
                            "ZADD feed:<user> <ms> <id>",
                            "ZREMRANGEBYRANK feed:<user> 0 -51",
                            "SPUBLISH news:<group> <text=20-140>"),
                    request(12, "PFADD visitors:<group> <user>", "SETBIT active:<group> <user> 1"),
                    request(
                            10,
                            "ZINCRBY trending:<group> 1 tag<n>",
                            "ZREVRANK trending:<group> tag<n>"),
                    request(
                            8,
                            "SADD follows:{<group>}:<n> <user>",
                            "SINTERCARD 2 follows:{<group>}:<n> follows:{<group>}:<n>"),
                    request(
                            8,
                            "HSETNX likes:<user> post<n> <ms>",
                            "HINCRBYFLOAT score:<group> post<n> 0.25",
                            "HLEN likes:<user>"),
                    request(8, "PSETEX profile:<user> 600000 <text=80-500>", "TTL profile:<user>"),
                    request(5, "APPEND typing:<user> x", "GETDEL typing:<user>"),
                    request(12, "EVALSHA @TOKEN_BUCKET 1 bucket:<user>")));

    /// @param weight how many of a hundred requests are of this kind
    record Request(int weight, List<String> steps) {}

    private final int protocol;

    @SuppressWarnings("ImmutableEnumChecker") // From List.of.
    private final List<Request> requests;

    Mix(int protocol, List<Request> requests) {
        this.protocol = protocol;
        this.requests = requests;
    }

    private static Request request(int weight, String... steps) {
        return new Request(weight, List.of(steps));
    }

    int protocol() {
        return protocol;
    }

    List<Request> requests() {
        return requests;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
