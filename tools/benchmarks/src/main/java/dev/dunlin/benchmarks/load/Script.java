// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// The scripts that are measured, each as an application of its kind would write it.
enum Script {
    /// Releases a lock, if the caller still has it.
    UNLOCK(
            """
            if redis.call('GET', KEYS[1]) == ARGV[1] then
              return redis.call('DEL', KEYS[1])
            end
            return 0
            """),
    /// Allows ARGV[2] requests within the last ARGV[1] milliseconds.
    LIMITER(
            """
            local time = redis.call('TIME')
            local now = time[1] * 1000 + math.floor(time[2] / 1000)
            redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', now - ARGV[1])
            local allowed = redis.call('ZCARD', KEYS[1]) < tonumber(ARGV[2])
            if allowed then
              redis.call('ZADD', KEYS[1], now, ARGV[3])
              redis.call('PEXPIRE', KEYS[1], ARGV[1])
            end
            return allowed and 1 or 0
            """),
    /// Computes and calls nothing.
    LOOP(
            """
            local sum = 0
            for i = 1, 10000 do
              sum = (sum + i * 7) % 1000003
            end
            return sum
            """),
    /// Adds a job to a queue, and takes the oldest one with all it needs.
    JOBS(
            """
            local job = {name = 'mail', attempts = 3, backoff = {kind = 'exponential', delay = 1000}, to = {}}
            for i = 1, 10 do
              job.to[i] = {id = i, address = 'user' .. i .. '@example.com', html = i % 2 == 0}
            end
            redis.call('HSET', KEYS[1], ARGV[1], cmsgpack.pack(job))
            redis.call('LPUSH', KEYS[2], ARGV[1])
            local id = redis.call('RPOP', KEYS[2])
            local next = cmsgpack.unpack(redis.call('HGET', KEYS[1], id))
            redis.call('HDEL', KEYS[1], id)
            return {id, next.name, #next.to}
            """);

    private final String text;

    Script(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }

    /// {@return the name by which EVALSHA knows it}
    String sha1() {
        try {
            var digest = MessageDigest.getInstance("SHA-1").digest(text.getBytes(US_ASCII));
            return HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
