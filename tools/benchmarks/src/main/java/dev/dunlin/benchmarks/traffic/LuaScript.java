// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.traffic;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// The scripts of the mixes. Most are short forms of those in `examples/`.
enum LuaScript {
    SLIDING_WINDOW(
            """
            local time = redis.call('TIME')
            local nowMs = time[1] * 1000 + math.floor(time[2] / 1000)
            redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', nowMs - ARGV[2])
            if redis.call('ZCARD', KEYS[1]) >= tonumber(ARGV[1]) then return 0 end
            redis.call('ZADD', KEYS[1], nowMs, ARGV[3])
            redis.call('PEXPIRE', KEYS[1], ARGV[2])
            return 1\
            """),
    UNLOCK("if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end"),
    ADMIT_PAYMENT(
            """
            local rate, claim, velocity = unpack(KEYS)
            local requests = redis.call('INCR', rate)
            if requests == 1 then redis.call('PEXPIRE', rate, 1000) end
            if requests > 20 then return {'RATE_LIMITED'} end
            local time = redis.call('TIME')
            local nowMs = time[1] * 1000 + math.floor(time[2] / 1000)
            local body = unpack(redis.call('HMGET', claim, 'body', 'untilMs', 'reply'))
            if body then return {'IN_PROGRESS'} end
            local count, sum = unpack(redis.call('HMGET', velocity, 'count', 'cents'))
            count, sum = (count or 0) + 1, (sum or 0) + tonumber(ARGV[2])
            if count > 30 then return {'SUSPICIOUS'} end
            redis.call('HSET', velocity, 'count', count, 'cents', sum)
            if count == 1 then redis.call('EXPIRE', velocity, 60) end
            redis.call('HSET', claim, 'body', ARGV[1], 'untilMs', nowMs + 2000)
            redis.call('EXPIRE', claim, 86400)
            return {'ADMITTED'}\
            """),
    STORE_REPLY(
            "if redis.call('EXISTS', KEYS[1]) == 1 then redis.call('HSET', KEYS[1], 'reply', ARGV[1]) end"),
    ADD_EVENT(
            """
            if redis.call('EXISTS', KEYS[1]) == 0 then redis.call('XGROUP', 'CREATE', KEYS[1], 'workers', 0, 'MKSTREAM') end
            return redis.call('XADD', KEYS[1], '*', 'event', ARGV[1])\
            """),
    FINISH_EVENT(
            """
            local oldest = redis.call('XPENDING', KEYS[1], 'workers', '-', '+', 1)[1]
            if not oldest then return 0 end
            redis.call('XACK', KEYS[1], 'workers', oldest[1])
            return redis.call('XDEL', KEYS[1], oldest[1])\
            """),
    ADD_JOB(
            """
            local id = redis.call('INCR', KEYS[1])
            local options = cjson.encode({attempts = 3, delay = 0, name = 'mail'})
            redis.call('HMSET', KEYS[1] .. ':' .. id, 'data', ARGV[1], 'opts', options, 'timestamp', ARGV[2])
            redis.call('LPUSH', KEYS[2], id)
            redis.call('XADD', KEYS[3], 'MAXLEN', '~', 1000, '*', 'event', 'waiting', 'jobId', id)
            return id .. ''\
            """),
    TAKE_JOB(
            """
            local id = redis.call('RPOPLPUSH', KEYS[2], KEYS[3])
            if not id then return nil end
            redis.call('SET', KEYS[1] .. ':' .. id .. ':lock', ARGV[1], 'PX', 30000)
            redis.call('HINCRBY', KEYS[1] .. ':' .. id, 'started', 1)
            return {redis.call('HGETALL', KEYS[1] .. ':' .. id), id}\
            """),
    FINISH_JOB(
            """
            local id = redis.call('LINDEX', KEYS[2], -1)
            if not id then return 0 end
            local job = KEYS[1] .. ':' .. id
            local options = cjson.decode(redis.call('HGET', job, 'opts'))
            redis.call('LREM', KEYS[2], -1, id)
            redis.call('DEL', job, job .. ':lock')
            return options.attempts\
            """),
    TOKEN_BUCKET(
            """
            local time = redis.call('TIME')
            local now = tonumber(time[1]) + tonumber(time[2]) / 1e6
            local state = redis.call('HMGET', KEYS[1], 'tokens', 'at')
            local tokens = math.min(10, (tonumber(state[1]) or 10) + (now - (tonumber(state[2]) or now)) * 2)
            if tokens < 1 then return {0, tostring(tokens)} end
            redis.call('HSET', KEYS[1], 'tokens', tokens - 1, 'at', string.format('%.6f', now))
            redis.call('PEXPIRE', KEYS[1], 5000)
            return {1, tostring(tokens - 1)}\
            """);

    private final String text;

    LuaScript(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }

    String sha() {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-1").digest(text.getBytes(US_ASCII)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-1", e);
        }
    }
}
