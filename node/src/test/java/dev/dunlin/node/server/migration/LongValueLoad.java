// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Long values of every type that goes in slices, all in slot 3300, and random writes to them.
final class LongValueLoad {
    static final List<String> KEYS =
            Stream.of("hash", "timed", "set", "zset", "list", "stream", "array", "string")
                    .map(name -> "{b}" + name)
                    .toList();

    private static final String FILL =
            """
            local n = tonumber(ARGV[1])
            for i = 1, n do
              local text = string.rep(redis.sha1hex(i), 10)
              redis.call('HSET', '{b}hash', i, text)
              redis.call('HSET', '{b}timed', i, text)
              redis.call('HPEXPIREAT', '{b}timed', '9000000000000', 'FIELDS', 1, i - i % 3)
              redis.call('SADD', '{b}set', i, text)
              redis.call('ZADD', '{b}zset', i / 7, text, i % 5, i)
              redis.call('RPUSH', '{b}list', text, i % 1000)
              redis.call('XADD', '{b}stream', i .. '-1', 'f', text)
              redis.call('ARSET', '{b}array', i, text)
              redis.call('APPEND', '{b}string', text)
            end
            redis.call('ZADD', '{b}zset', 'inf', 'highest', '5e-324', 'tiny')
            for g = 0, 2 do
              redis.call('XGROUP', 'CREATE', '{b}stream', 'g' .. g, '0')
              redis.call('XREADGROUP', 'GROUP', 'g' .. g, 'first', 'COUNT', n / 2, 'STREAMS', '{b}stream', '>')
            end
            redis.call('XTRIM', '{b}stream', 'MINID', 50)
            redis.call('XDEL', '{b}stream', '70-1')
            redis.call('PEXPIREAT', '{b}string', '9000000000000')
            return redis.call('PEXPIREAT', '{b}list', '9000000000000')
            """;

    /// `#` is any index, `?` a number below 1,000, and `%` one below 3.
    private static final List<String> WRITES =
            List.of(
                    """
                    HSET {b}hash # #; HSET {b}hash n# #; HDEL {b}hash #; HINCRBY {b}hash n? 1; PEXPIREAT {b}hash 900000000000%; PERSIST {b}hash
                    HSET {b}timed # x; HPEXPIREAT {b}timed 900000000000% FIELDS 1 #; HPERSIST {b}timed FIELDS 1 #; HDEL {b}timed #
                    SADD {b}set n#; SREM {b}set #; SPOP {b}set %; SMOVE {b}set {b}small #
                    ZADD {b}zset # n#; ZINCRBY {b}zset 0.1 #; ZPOPMIN {b}zset; ZPOPMAX {b}zset; ZREMRANGEBYRANK {b}zset 100 10%
                    LPUSH {b}list ? ? ?; RPUSH {b}list ? ? ?; LPOP {b}list %; RPOP {b}list %; LMOVE {b}list {b}list LEFT RIGHT; RPOPLPUSH {b}list {b}list
                    LSET {b}list # ?; LSET {b}list -# ?; LINSERT {b}list BEFORE ? ?; LINSERT {b}list AFTER ? ?; LREM {b}list % ?; LREM {b}list -2 ?; LTRIM {b}list % -2
                    ARSET {b}array # x; ARSET {b}array #0 y; ARDEL {b}array #; ARINSERT {b}array #
                    SETBIT {b}string #000 1; SETRANGE {b}string #00 #; APPEND {b}string #; BITFIELD {b}string INCRBY i64 #191 -#; PERSIST {b}string
                    XADD {b}stream * f #; XADD {b}stream IDMP p% # * f #; XDEL {b}stream #-1; XTRIM {b}stream MINID ?; XACK {b}stream g% #-1
                    XREADGROUP GROUP g% c% COUNT 5 STREAMS {b}stream >; XREADGROUP GROUP g% c% COUNT 2 STREAMS {b}stream 0
                    XCLAIM {b}stream g% c% 0 #-1 FORCE; XAUTOCLAIM {b}stream g% c% 0 # COUNT 2; XNACK {b}stream g% FAIL IDS 2 #-1 #-1
                    XGROUP CREATECONSUMER {b}stream g% n?; XGROUP DELCONSUMER {b}stream g% c0; XGROUP SETID {b}stream g2 #
                    XGROUP CREATE {b}stream h% #; XGROUP DESTROY {b}stream h%; XACKDEL {b}stream g% DELREF IDS 1 #-1
                    """
                            .strip()
                            .split("; |\n", -1));

    private static final Pattern PLACEHOLDER = Pattern.compile("[#?%]");

    /// Leaves out how a stream's nodes are cut, and times that are not logged.
    private static final String STREAM_FACTS =
            """
            local skipped = {['radix-tree-keys'] = 1, ['radix-tree-nodes'] = 1, ['seen-time'] = 1, ['active-time'] = 1,
              ['iids-added'] = 1, ['iids-duplicates'] = 1, ['iids-tracked'] = 1, ['pids-tracked'] = 1}
            local function text(value)
              if type(value) ~= 'table' then return tostring(value) end
              local parts = {}
              for i, each in ipairs(value) do parts[i] = skipped[value[i - 1] or 0] and '' or text(each) end
              local all = table.concat(parts, ' ')
              return #all > 2000 and redis.sha1hex(all) or all
            end
            return text(redis.call('XINFO', 'STREAM', KEYS[1], 'FULL', 'COUNT', 0))
            """;

    private LongValueLoad() {}

    /// Gives each value about 400 bytes for each of `elements`.
    static void fill(Node node, int elements) {
        assertThat(TestNodes.ask(node, "EVAL", FILL, "1", "{b}", Integer.toString(elements)))
                .isEqualTo(":1");
    }

    /// Sends some writes together. Those that do not apply fail.
    static void write(RawConnection client, RandomGenerator random, int elements) {
        int writes = 1 + random.nextInt(40);
        var request = new StringBuilder();
        for (int i = 0; i < writes; i++) {
            request.append(
                            PLACEHOLDER
                                    .matcher(WRITES.get(random.nextInt(WRITES.size())))
                                    .replaceAll(found ->
                                            Integer.toString(
                                                    switch (found.group()) {
                                                        case "#" -> 1 + random.nextInt(elements);
                                                        case "?" -> random.nextInt(1000);
                                                        default -> random.nextInt(3);
                                                    })))
                    .append("\r\n");
        }
        client.send(request.toString());
        for (int i = 0; i < writes; i++) {
            assertThat(client.reply()).doesNotContain("syntax", "unknown", "wrong number", "MOVED");
        }
    }

    /// {@return what must be equal on all nodes that have the values}
    static List<String> facts(int port) {
        List<String> facts = new ArrayList<>();
        try (var client = new RawConnection(port)) {
            client.call("READONLY");
            for (String key : KEYS) {
                facts.add(
                        key
                                + client.call("DEBUG", "DIGEST-VALUE", key)
                                + client.call("PEXPIRETIME", key));
            }
            facts.add(client.call("ARNEXT", "{b}array"));
            facts.add(
                    client.call(
                            "EVAL_RO",
                            "local all = {} for i = 1, 4000 do all[i] = redis.call('HPEXPIRETIME', KEYS[1], 'FIELDS', 1, i)[1] end return redis.sha1hex(table.concat(all))",
                            "1",
                            "{b}timed"));
            facts.add(client.call("EVAL_RO", STREAM_FACTS, "1", "{b}stream"));
        }
        return facts;
    }
}
