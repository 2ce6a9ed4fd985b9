// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import dev.dunlin.node.command.DataSetText.Detail;
import dev.dunlin.node.generated.Violation.Kind;
import dev.dunlin.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A migration of [Keys#SLOT] to the other shard, which stops halfway while commands run. It must change no data.
final class OpenMigration {
    private static final String COPIED = "replicating";
    private static final String IN_SLOT = Keys.TAG + "*";

    /// The handover has deadlines of a few seconds, which a busy machine can miss. The migration is then repeated.
    private static final String LATE = "Timed out .*|.*(in time|too late|do not keep up).*";

    private final Deployment nodes;
    private final Server source;
    private final Server target;
    private final String targetId;
    private final boolean atomic;

    OpenMigration(Deployment nodes, Step.Migrate how) {
        this.nodes = nodes;
        source = nodes.owner().primary;
        target = nodes.other().primary;
        targetId = target.admin.require("CLUSTER MYID").string();
        atomic = how != Step.Migrate.KEY_BY_KEY;
        // The target deletes what an earlier migration has left.
        Await.until(
                "the target has no keys of the slot",
                () ->
                        target.onLoop(
                                ctx -> ctx.keyspace().slotSize(Integer.parseInt(Keys.SLOT)) == 0));
        if (atomic) {
            source.admin.require("DEBUG HALT-SLOT-MIGRATIONS " + COPIED);
            beginAtomic();
            if (how == Step.Migrate.ATOMIC_COPIED) {
                awaitState(COPIED);
            }
        } else {
            Map<String, String> before = contents();
            target.admin.require(
                    "CLUSTER SETSLOT {} IMPORTING {}",
                    Keys.SLOT,
                    source.admin.require("CLUSTER MYID").string());
            source.admin.require("CLUSTER SETSLOT {} MIGRATING {}", Keys.SLOT, targetId);
            migrateEvery(2);
            Kind.MIGRATION.unlessEqual(contents(), before);
        }
    }

    /// {@return whether the target runs commands of clients}
    boolean splitsSlot() {
        return !atomic;
    }

    void finish() {
        Map<String, String> before = contents();
        if (atomic) {
            source.admin.require("DEBUG HALT-SLOT-MIGRATIONS off");
            awaitState("success");
        } else {
            migrateEvery(1);
            for (Server server : List.of(target, source)) {
                server.admin.require("CLUSTER SETSLOT {} NODE {}", Keys.SLOT, targetId);
            }
        }
        nodes.awaitNewOwner();
        Kind.MIGRATION.unlessEqual(contents(target), before);
    }

    private Map<String, String> contents() {
        Map<String, String> lines = contents(source);
        if (!atomic) {
            contents(target).forEach(lines::putIfAbsent);
        }
        return lines;
    }

    /// MIGRATE sends a TTL of at least 1 ms, as in Redis, because 0 means none.
    private Map<String, String> contents(Server server) {
        Map<String, String> lines = Contents.of(server, Detail.OF_LOG, IN_SLOT);
        long nowMs = server.clockMs.get();
        if (!atomic) {
            lines.replaceAll((_, line) ->
                    line.replaceFirst("^(\\S+ :)" + nowMs + " ", "$1" + (nowMs + 1) + " "));
        }
        return lines;
    }

    private void migrateEvery(int nth) {
        for (int database = 0; database < Server.DATABASES; database++) {
            source.admin.require("SELECT " + database);
            List<String> keys =
                    source
                            .admin
                            .require("CLUSTER GETKEYSINSLOT {} 100000", Keys.SLOT)
                            .strings()
                            .stream()
                            .sorted()
                            .toList();
            List<String> request =
                    new ArrayList<>(
                            List.of(
                                    "MIGRATE",
                                    "127.0.0.1",
                                    "" + target.node.port(),
                                    "",
                                    "" + database,
                                    "60000",
                                    "REPLACE",
                                    "KEYS"));
            for (int i = 0; i < keys.size(); i += nth) {
                request.add(keys.get(i));
            }
            if (!keys.isEmpty()) {
                Kind.MIGRATION.unlessOk(source.admin.call(request));
            }
        }
    }

    private void beginAtomic() {
        source.admin.require(
                "CLUSTER MIGRATESLOTS SLOTSRANGE {} {} NODE {}", Keys.SLOT, Keys.SLOT, targetId);
    }

    private void awaitState(String wanted) {
        Await.until(
                "the migration is in the state " + wanted,
                () -> {
                    List<String> newest =
                            source.admin
                                    .require("CLUSTER GETSLOTMIGRATIONS")
                                    .elements()
                                    .getFirst()
                                    .strings();
                    if (newest.stream().anyMatch(field -> field.matches(LATE))) {
                        beginAtomic();
                        return false;
                    }
                    Kind.MIGRATION.unless(
                            !newest.contains("failed") && !newest.contains("cancelled"),
                            newest::toString);
                    return newest.contains(wanted);
                });
    }
}
