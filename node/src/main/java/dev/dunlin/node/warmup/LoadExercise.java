// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import java.io.IOException;

/// Saves and loads a data set with all common types and encodings. A start and a full sync happen once, so without recorded profiles, their
/// code would spend much of that time collecting its own.
///
/// Thread: the caller's.
final class LoadExercise {
    /// Adds so many sets of keys. Each `#` would be replaced with a digit, so the script has none.
    private static final String FILL =
            UsualRequests.word(
                    """
                    local letters = {}
                    for i = 1, 4096 do letters[i] = string.char(96 + math.random(26)) end
                    letters = table.concat(letters)
                    local function text(bytes)
                      local from = math.random(3000)
                      return letters:sub(from, from + bytes - 1)
                    end
                    local function name(i) return text(math.random(2, 12)) .. ':' .. i end
                    local function number(i) return i * 10 ^ (i % 7) + i end
                    local function add(command, key, count, first, second)
                      local words = {}
                      for i = 1, count do
                        table.insert(words, first(i))
                        if second then table.insert(words, second(i)) end
                      end
                      redis.call(command, key, unpack(words))
                    end
                    local function value(i) return i % 4 == 0 and number(i % 500) or text(math.random(30)) end
                    local function score(i) return i % 3 == 0 and i or i % 3 == 1 and i / 8 or math.random() * i end
                    for key = 1, tonumber(ARGV[1]) do
                      local large = key % 50 == 1
                      local count = large and 2000 or math.random(40)
                      for i = 1, 12 do
                        redis.call('SET', name(key), i % 3 == 0 and number(key + i) or text(math.random(300)))
                        if i % 2 == 0 then redis.call('SET', name(key), text(40), 'EX', 10000) end
                      end
                      redis.call('SET', 'page:' .. key, string.rep('{"id":"' .. text(9) .. '","tags":[]},', count))
                      add('HSET', 'hash:' .. key, count, name, value)
                      add('SADD', 'set:' .. key, count, name)
                      add('SADD', 'integers:' .. key, count, function(i) return i * key end)
                      add('ZADD', 'sorted:' .. key, count, score, name)
                      add('RPUSH', 'list:' .. key, count, value)
                      for i = 1, large and 1000 or key % 5 do
                        redis.call('XADD', 'stream:' .. key, i * 70 .. '-1', 'id', number(i % 500), 'text', text(16))
                      end
                    end
                    """);

    private static final int RELOADS = 8;

    private LoadExercise() {}

    /// @param keys how many keys of each type it adds
    static void run(ScratchClient client, int keys) throws IOException {
        client.ask("EVAL " + FILL + " 0 " + keys);
        client.await("SAVE");
        for (int i = 0; i < RELOADS; i++) {
            client.ask("DEBUG RELOAD");
        }
    }
}
