// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clients;

import static dev.dunlin.clients.Rounds.KEY;
import static dev.dunlin.clients.Rounds.READS_REPLICAS;
import static dev.dunlin.clients.Rounds.SENTINELS;

import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.redisson.config.ReadMode;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.exceptions.JedisConnectionException;

/// Each method connects with one library, and returns a round: it reads a key, and adds a number to a set.
final class Libraries {
    private static final String NAME = "mymaster";

    private Libraries() {}

    /// Jedis routes no reads to replicas, so its users ask a Sentinel themselves.
    static Consumer<String> jedis() {
        Set<HostAndPort> sentinels =
                SENTINELS.stream().map(HostAndPort::from).collect(Collectors.toSet());
        RedisSentinelClient redis =
                RedisSentinelClient.builder().masterName(NAME).sentinels(sentinels).build();
        return number -> {
            if (READS_REPLICAS) {
                try (var replica = new Jedis(replicaForJedis())) {
                    replica.get(KEY);
                }
            } else {
                redis.get(KEY);
            }
            redis.sadd("done", number);
        };
    }

    private static HostAndPort replicaForJedis() {
        for (String address : SENTINELS) {
            List<Map<String, String>> replicas;
            try (var sentinel = new Jedis(HostAndPort.from(address))) {
                replicas = sentinel.sentinelReplicas(NAME);
            } catch (JedisConnectionException _) {
                continue;
            }
            for (Map<String, String> replica : replicas) {
                if ("slave".equals(replica.get("flags"))) {
                    return HostAndPort.from(replica.get("name"));
                }
            }
        }
        throw new IllegalStateException("no Sentinel lists a replica");
    }

    static Consumer<String> lettuce() {
        var uri = RedisURI.create("redis-sentinel://" + String.join(",", SENTINELS) + "#" + NAME);
        var client = io.lettuce.core.RedisClient.create(uri);
        RedisCommands<String, String> redis;
        if (READS_REPLICAS) {
            var connection = MasterReplica.connect(client, StringCodec.UTF8, uri);
            connection.setReadFrom(ReadFrom.REPLICA);
            redis = connection.sync();
        } else {
            redis = client.connect().sync();
        }
        return number -> {
            redis.get(KEY);
            redis.sadd("done", number);
        };
    }

    /// Redisson reads from replicas by default.
    static Consumer<String> redisson() {
        var config = new Config();
        var servers = config.useSentinelServers().setMasterName(NAME);
        SENTINELS.forEach(address -> servers.addSentinelAddress("redis://" + address));
        if (READS_REPLICAS) {
            servers.setReadMode(ReadMode.SLAVE);
        }
        RedissonClient redis = Redisson.create(config);
        var codec = org.redisson.client.codec.StringCodec.INSTANCE;
        return number -> {
            redis.getBucket(KEY, codec).get();
            redis.getSet("done", codec).add(number);
        };
    }

    static Consumer<String> spring() {
        var client = LettuceClientConfiguration.builder();
        if (READS_REPLICAS) {
            client.readFrom(ReadFrom.REPLICA_PREFERRED);
        }
        var factory =
                new LettuceConnectionFactory(
                        new RedisSentinelConfiguration(NAME, Set.copyOf(SENTINELS)),
                        client.build());
        factory.afterPropertiesSet();
        var redis = new StringRedisTemplate(factory);
        return number -> {
            redis.opsForValue().get(KEY);
            redis.opsForSet().add("done", number);
        };
    }
}
