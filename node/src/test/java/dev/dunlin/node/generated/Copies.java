// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import dev.dunlin.node.command.DataSetText.Detail;
import dev.dunlin.node.command.Reply;
import dev.dunlin.node.generated.Violation.Kind;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Compares each kind of copy with its primary.
final class Copies {
    private Copies() {}

    static void compare(Step.Compare copy, Shard shard, Server spare) {
        switch (copy) {
            case REPLICA -> {
                Map<String, String> expected = withFunctions(shard.primary, Detail.OF_LOG);
                shard.awaitReplica();
                Kind.REPLICA.unlessEqual(withFunctions(shard.replica, Detail.OF_LOG), expected);
            }
            case DUMP_AND_RESTORE -> restore(shard.primary, spare);
            case AOF_REPLAY -> load(shard, Kind.AOF_REPLAY, "LOADAOF", Detail.OF_LOG);
            case RELOAD -> load(shard, Kind.RELOAD, "RELOAD", savedDetail(shard.primary));
        }
    }

    private static Map<String, String> withFunctions(Server server, Detail detail) {
        Map<String, String> lines = Contents.of(server, detail);
        lines.put("functions", server.admin.require("FUNCTION LIST WITHCODE").toString());
        return lines;
    }

    /// The older formats do not say when a consumer was active.
    private static Detail savedDetail(Server primary) {
        return primary.setting("rdb-format").equals("redis-8.8") ? Detail.EXACT : Detail.OF_LOG;
    }

    private static void load(Shard shard, Kind kind, String subcommand, Detail detail) {
        shard.awaitIdle();
        Map<String, String> expected = withFunctions(shard.primary, detail);
        kind.unlessOk(shard.primary.admin.call(List.of("DEBUG", subcommand)));
        kind.unlessEqual(withFunctions(shard.primary, detail), expected);
    }

    private static void restore(Server primary, Server spare) {
        Detail detail = savedDetail(primary);
        Map<String, String> expected = Contents.of(primary, detail);
        spare.admin.require("FLUSHALL");
        for (int database = 0; database < Server.DATABASES; database++) {
            List<String> keys = Contents.select(primary, database, "*");
            Iterator<Reply> dumps =
                    primary.admin
                            .callAll(
                                    keys.stream()
                                            .flatMap(key ->
                                                    Stream.of(
                                                            List.of("PEXPIRETIME", key),
                                                            List.of("DUMP", key)))
                                            .toList())
                            .iterator();
            List<List<String>> restores =
                    new ArrayList<>(List.of(List.of("SELECT", "" + database)));
            for (String key : keys) {
                String expiry = "" + Math.max(0, dumps.next().integer());
                String payload = dumps.next().string();
                if (expected.containsKey(database + " " + key)) {
                    restores.add(List.of("RESTORE", key, expiry, payload, "ABSTTL"));
                }
            }
            spare.admin.callAll(restores).forEach(Kind.DUMP_AND_RESTORE::unlessOk);
        }
        Kind.DUMP_AND_RESTORE.unlessEqual(Contents.of(spare, detail), expected);
    }
}
