// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.write;

import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;

/// Restores the expiry times of keys and fields that [DeferredExpiry] has moved. A script does that
/// for each key in one step, so clients may already use the target.
public final class ExpiryRestorer {

    private static final String SCRIPT =
            """
            #!lua flags=allow-oom
            local key, shift, far = KEYS[1], %s, %s
            local function real(time)
              return time >= shift and time < shift + far and string.format('%%.0f', time - shift)
            end
            if ARGV[1] == 'true' and redis.call('TYPE', key).ok == 'hash' then
              local cursor = '0'
              repeat
                local page = redis.call('HSCAN', key, cursor, 'COUNT', 100, 'NOVALUES')
                cursor = page[1]
                for _, field in ipairs(page[2]) do
                  local time = real(redis.call('HPEXPIRETIME', key, 'FIELDS', 1, field)[1])
                  if time then redis.call('HPEXPIREAT', key, time, 'FIELDS', 1, field) end
                end
              until cursor == '0'
            end
            local time = real(redis.call('PEXPIRETIME', key))
            if time then redis.call('PEXPIREAT', key, time) end
            """
                    .formatted(DeferredExpiry.SHIFT_MS, DeferredExpiry.FAR_MS);

    private ExpiryRestorer() {}

    /// Throws if the target would refuse the script.
    public static void check(Target target) throws IOException {
        target.servers().ask(target.shards().getFirst().address(), ExpiryRestorer::load);
    }

    private static Object load(Link link) throws IOException {
        return link.call("SCRIPT", "LOAD", SCRIPT);
    }

    /// Begins again if the cluster changes meanwhile: clients may have switched, so it is too late
    /// to repeat the import.
    public static void run(Servers servers, boolean fields, Progress progress) throws IOException {
        servers.withRetries(
                progress,
                () -> {
                    var target = new Target(servers);
                    run(target, fields, progress);
                    servers.requireUnchanged(target.shards());
                    return target;
                });
    }

    public static void run(Target target, boolean fields, Progress progress) throws IOException {
        var phase = progress.begin("setting expiry times", target.sum(ServerInfo::keys));
        Parallel.map(
                target.shards(),
                target.shards().size(),
                shard -> {
                    release(target, shard, fields, phase);
                    return shard;
                });
    }

    private static void release(Target target, Shard shard, boolean fields, Progress.Phase phase)
            throws IOException {
        Object script = target.servers().ask(shard.address(), ExpiryRestorer::load);
        try (var out = new Pipelines(target)) {
            target.forEachKey(
                    shard,
                    (database, key) -> {
                        out.send(
                                database,
                                Slot.ofKey(key),
                                ValueCommands.words("EVALSHA", script, 1, key, fields));
                        phase.done().increment();
                    });
            out.drain();
        }
    }
}
