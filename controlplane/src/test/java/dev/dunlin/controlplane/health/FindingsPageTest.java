// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.testkit.GeneratedPage;
import java.io.IOException;
import java.util.Comparator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Keeps docs/reference/findings.md complete: it has a row for each [Check], and a new one does not compile without its row.
class FindingsPageTest {
    private static final String INTRODUCTION =
            """
            # Findings of `clusterctl check`

            `bin/dev docs` writes this page.

            `clusterctl check` prints the worst finding first, and a cause before its symptoms. The line `next:` has the command to
            run. With `-o json`, each finding has its command as the list `remedyArguments`. A word in capitals there, such as
            `HOST:PORT`, is for you to fill in.

            | Severity | Meaning |
            |---|---|
            | ERROR | Some data cannot be served, or the nodes contradict each other. |
            | WARN | The cluster works, but is at risk if something else fails. [Some warnings](../operate/health.md#the-exit-status-of-check) make `check` fail. |
            | INFO | A note. |

            `check --production` adds the findings of [its items](../operate/production.md#what-the-command-checks). Commands in the last
            column are those of `clusterctl`, unless they name another program.

            | Finding | Severity | Meaning | What to do |
            |---|---|---|---|
            """;

    @Test
    void givenAllChecks_whenThePageIsMade_thenItIsTheOneInTheManual() throws IOException {
        String rows =
                Stream.of(Check.values())
                        .sorted(Comparator.comparing(Check::name))
                        .map(check -> "| `" + check + "` | " + cells(check) + " |\n")
                        .collect(Collectors.joining());

        GeneratedPage.check("reference/findings.md", INTRODUCTION + rows);
    }

    private static String row(String severity, String meaning, String remedy) {
        return String.join(" | ", severity, meaning, remedy);
    }

    private static String cells(Check check) {
        // spotless:off
        return switch (check) {
            case SLOTS_UNCOVERED -> row("ERROR",
                    "Some slots have no owner.",
                    "Run `redis-cli --cluster fix`, or in lossless mode `clusterctl durability`. For an empty node, [create the cluster](../operate/scaling.md#create-a-cluster-from-running-nodes).");
            case OWNER_CONFLICT -> row("ERROR",
                    "More than one node claims the same slots.",
                    "The higher epoch normally wins by itself. After a minute, run `redis-cli --cluster fix`, or in lossless mode `clusterctl durability`.");
            case OPEN_SLOT -> row("WARN; INFO during a workflow",
                    "A slot is migrating or importing.",
                    "Run the `reshard` command that `check` prints.");
            case VIEWS_DIFFER -> row("WARN",
                    "A node disagrees with the others about members, roles or slot owners.",
                    "Check again. It clears within seconds, unless the node is partitioned.");
            case CLUSTER_DOWN -> row("ERROR",
                    "Nodes report `cluster_state:fail`, and serve no clients.",
                    "This is a symptom. Act on the first finding; see [Recovery](../protect/recovery.md).");
            case NODE_UNREACHABLE -> row("ERROR for a primary with slots; else WARN",
                    "A member does not answer, or another node has its address.",
                    "Start it, or [replace it](../operate/maintenance.md).");
            case NODE_FAILED -> row("ERROR if failed; WARN if suspected",
                    "A node answers `check`, but other nodes take it for down.",
                    "Look at the network between the nodes, and at `BUS_LINK_REFUSED`.");
            case BUS_LINK_REFUSED -> row("ERROR",
                    "Two nodes run, but a secret or a certificate keeps them from connecting.",
                    "See [When bus links are refused](../operate/tls.md#when-bus-links-are-refused).");
            case REPLICA_LINK_DOWN -> row("WARN",
                    "A replica is not connected to its primary.",
                    "It reconnects by itself. If its login is refused, correct `masteruser` and `masterauth`.");
            case REPLICA_NOT_A_MEMBER -> row("INFO",
                    "A server outside the cluster replicates from a node, or tries to.",
                    "See [A replica is not a member](../operate/troubleshooting.md#a-replica-is-not-a-member).");
            case SHARD_WITHOUT_REPLICA -> row("WARN; INFO in a cluster without replicas",
                    "No replica can take over if this primary fails.",
                    "Start the replica, or run `add-node --replica`.");
            case PRIMARY_WITHOUT_SLOTS -> row("INFO",
                    "A primary owns no slots.",
                    "Run `rebalance`.");
            case SHARED_HOST -> row("WARN",
                    "All nodes of a shard are on one host, although the cluster has several.",
                    "Run `rebalance --spread-replicas`; see [Zones and hosts](../operate/scaling.md#zones-and-hosts).");
            case SLOT_IMBALANCE -> row("INFO",
                    "A primary is more than 5% away from an even share of the slots.",
                    "Run `rebalance --dry-run`.");
            case MIXED_VERSIONS -> row("INFO",
                    "Nodes run different versions.",
                    "Finish the [upgrade](../upgrade/upgrading.md).");
            case SHARD_STOPPED -> row("ERROR",
                    "A lossless shard accepts no writes. It waits for copies, a disk, a member or its keepers.",
                    "Provide what it waits for. If all members have crashed, [recover it](../protect/recovery.md#all-members-have-crashed).");
            case IN_SYNC_SET_INCOMPLETE -> row("WARN",
                    "A node of a lossless shard is not in the in-sync set, so it cannot take over.",
                    "Start it if it is down. A replica joins when it has caught up.");
            case MIXED_DURABILITY -> row("WARN; INFO during a workflow",
                    "The shards differ in their [durability](../applications/lossless.md).",
                    "Run `durability lossless` or `durability async`.");
            case MIXED_STRENGTHS -> row("WARN; INFO during a workflow",
                    "Only some lossless nodes have `appendfsync always`.",
                    "Run `durability lossless --strength disk`, or `memory`.");
            case CONFIGURATION_DRIFT -> row("WARN",
                    "A setting, user or library [differs between nodes](../operate/settings.md#drift), or from its stored value.",
                    "Store the right value, or run `config sync`.");
            case CONFIGURATION_UNKNOWN -> row("INFO",
                    "Settings, users or libraries could not be read, so they were not compared.",
                    "Give the user [its rights](../operate/control-plane.md#minimum-permissions), or check again.");
            case CONFIGURATION_OUTDATED -> row("WARN",
                    "A node has an older version of the [stored configuration](../operate/settings.md), or cannot store one.",
                    "Run `config sync`. Replace a node that cannot store it.");
            case SHARED_ZONE -> row("WARN",
                    "All nodes of a shard are in one zone, although the cluster has several.",
                    "Run `rebalance --spread-replicas`; see [Zones and hosts](../operate/scaling.md#zones-and-hosts).");
            case TTLS_HELD -> row("INFO",
                    "A primary's mean TTL suggests that [an import has shifted the TTLs](../protect/import.md#import-from-a-running-server).",
                    "If the import was interrupted, run `import --release-times`.");
            case FILES_DAMAGED -> row("WARN until the node has data again; then INFO",
                    "A node has found a [damaged file](../applications/guarantees.md#damaged-files).",
                    "Start the other nodes of its shard. Check its disk, and replace the node if this recurs.");
            case LOGGED_WRITES_FAILED -> row("WARN",
                    "Writes of the append-only file have failed at the node's start.",
                    "See [A logged write has failed](../operate/troubleshooting.md#a-logged-write-has-failed).");
            case NO_AUTOMATIC_FAILOVER -> row("WARN",
                    "One or two shards have too few voters, or too many on one host.",
                    "Add a replica, let [all nodes vote](../operate/scaling.md#who-votes), or move a node.");
            case VOTERS_DIFFER -> row("WARN",
                    "The nodes differ in `cluster-voters`.",
                    "Set it on all nodes with `config set`.");
            case DIRECTIVES_NOT_STORED -> row("WARN; INFO during a workflow",
                    "A restart would weaken `appendonly` or `appendfsync` of a lossless node.",
                    "Run the `durability lossless` command that `check` prints.");
            case MAJORITY_LOST -> row("ERROR",
                    "Half of the voters or more are down.",
                    "See [Most voters are gone](../protect/recovery.md#most-voters-are-gone).");
            case SHARD_LOST -> row("ERROR",
                    "Every node that has some slots is down.",
                    "See [A whole shard is gone](../protect/recovery.md#a-whole-shard-is-gone).");
            case KEEPERS_LOST -> row("ERROR; WARN while the shard still commits",
                    "Most keepers of a lossless shard are down.",
                    "See [Most keepers are gone](../protect/recovery.md#most-keepers-are-gone).");
            case SINGLE_POINT_OF_FAILURE -> row("WARN or INFO",
                    "The loss of one machine or zone would stop the cluster. The severity is only INFO if that would be true only after a failover, or if all nodes share one machine.",
                    "Let [all nodes vote](../operate/scaling.md#who-votes), or spread them over three machines or zones.");
            case SLOTS_HELD -> row("ERROR; WARN on a node that does not own them",
                    "Clients get `LOADING` in slots that wait for a restore or a recovery.",
                    "[Finish the load, or give it up](../protect/restore.md#what-clients-see-of-a-restore).");
            case DATA_LOST -> row("WARN; INFO if the loss is expected",
                    "A primary serves without writes that it had before a restart.",
                    "[Restore the keys, or accept the loss](../protect/recovery.md#a-primary-has-restarted-without-its-data).");
            case BACKUP_FAILED -> row("WARN",
                    "The last backup has failed.",
                    "Read its output, and [back up again](../protect/backup.md#old-and-failed-backups).");
            case BACKUP_OLD -> row("WARN; INFO beside an archive that is up to date",
                    "The last complete backup is older than `cluster-backup-max-age`.",
                    "[Back up](../protect/backup.md#old-and-failed-backups), or raise that directive.");
            case WRITES_REFUSED -> row("ERROR",
                    "A primary answers writes with `OOM`, `NOREPLICAS` or `MISCONF`.",
                    "Free memory, start replicas, or repair the disk, as the finding says.");
            case COMMITS_WAITING -> row("ERROR",
                    "A lossless primary has held back replies for a second or more.",
                    "Run `durability`. A member of the in-sync set is slow or down.");
            case CONNECTIONS_REFUSED -> row("ERROR",
                    "A node has reached `maxclients`.",
                    "Close idle connections, or raise the limit.");
            case MEMORY_NEAR_LIMIT -> row("WARN",
                    "A primary uses more than 90% of `maxmemory`, and can evict nothing.",
                    "Delete keys, add shards, or raise the limit.");
            case CLUSTER_DEMOTED -> row("ERROR",
                    "Shards refuse writes, because a switchover has not ended or the partner was promoted.",
                    "[Finish the switchover](../protect/standby.md#switch-over), or [rejoin the cluster](../protect/region-lost.md).");
            case CLUSTER_FENCED -> row("ERROR",
                    "The cluster refuses writes, because it had no role and its partner is active.",
                    "[Rejoin it](../protect/standby.md#rebuild-a-region).");
            case PARTNER_HAS_DATA -> row("ERROR",
                    "The cluster has no role, and fails `/active` because its partner has the data.",
                    "Run `standby status`, which prints the commands.");
            case PARTNER_NOT_ASKED -> row("WARN; ERROR if writes are refused",
                    "The cluster has no role, and no follower has asked its partner.",
                    "Start its follower; see [Rebuild a region](../protect/standby.md#rebuild-a-region).");
            case PARTNER_UNREACHED -> row("WARN; ERROR if writes are refused",
                    "The cluster has no role, and its partner does not answer.",
                    "Repair the link. If no other cluster has the data, run `standby activate`.");
            case STANDBY_LAGGING -> row("WARN",
                    "The standby [lags](../protect/followers.md#monitor) behind its source.",
                    "Start `standby follow`, or read its warnings.");
            case STANDBY_INCOMPLETE -> row("WARN",
                    "Slots of the standby are [being copied](../protect/followers.md#when-slots-are-copied-again).",
                    "Wait. Start `standby follow` if it does not run.");
            case ARCHIVE_LAGGING -> row("WARN",
                    "The archive [lags](../protect/followers.md#monitor) behind the cluster.",
                    "Start `archive` with its former options, or read its warnings.");
            case SYNC_FAILED -> row("WARN; INFO if the shard lacks no copy",
                    "A primary has dropped a replica, a backup or a follower, or a full sync has failed.",
                    "See [A sync fails](../operate/troubleshooting.md#a-sync-fails).");
            case WRITES_PAUSED -> row("WARN",
                    "CLIENT PAUSE holds the writes of a primary for more than 10 further seconds.",
                    "Run `call CLIENT UNPAUSE`, unless the pause is still needed.");
            case FAILOVER_AT_RISK -> row("WARN",
                    "The next failover of a shard would not work: no replica may take over, the primary's `masterauth` is wrong, or a replica has too little `maxmemory` or cannot write its files. The plan of `restart` warns of the same.",
                    "Correct what the finding names.");
            case DISK_NEAR_LIMIT -> row("WARN",
                    "The disk of a node has less room than its data takes in memory, so its next AOF rewrite or save may fail. Nodes that share a disk are judged one by one.",
                    "Free or enlarge [the disk](../operate/disk.md).");
            case MASTERAUTH_MISSING -> row("WARN",
                    "A primary has no `masterauth`, so it could not replicate after a failover.",
                    "Set it; see [Users and passwords](../operate/security.md).");
            case MAJORITY_AT_RISK -> row("WARN",
                    "Voters are down, and the cluster stops if one more fails.",
                    "Start or replace them before you stop another node.");
            case DATA_SET_ASIDE -> row("WARN",
                    "A node has kept data that was replaced.",
                    "[Merge or delete the copy](../protect/set-aside.md#is-a-copy-needed).");
            case LOST_NODE_RETURNED -> row("WARN",
                    "A node that was declared lost runs again. It serves nothing.",
                    "[Merge its keys, and reset it](../protect/set-aside.md#a-lost-node-that-has-returned).");
            case LOST_NODE_MISSING -> row("INFO",
                    "A node that was declared lost does not answer.",
                    "If its files are left, [start it](../protect/recovery.md#after-a-recovery).");
            case FOLLOWER_FAILING -> row("WARN",
                    "A follower has a [lasting error](../protect/followers.md#lasting-errors).",
                    "The finding names the cause and the next step.");
            case BOTH_ACTIVE -> row("ERROR",
                    "Both clusters of a pair accept writes.",
                    "Run `standby status`, which says which one must rejoin.");
            case SOURCE_LACKS_WRITES -> row("ERROR",
                    "The standby may have the only copy of writes.",
                    "See [When the source lacks writes](../protect/standby.md#when-the-source-lacks-writes).");
            case STANDBY_MISSING -> row("WARN",
                    "No standby gets the writes of this active cluster.",
                    "Start a follower, or rejoin the other cluster. `standby end` turns this check off.");
            case ARCHIVE_EMPTY -> row("WARN",
                    "The archive has no restore point.",
                    "Start `archive`, unless its first base backup is still running.");
            case ARCHIVE_DAMAGED -> row("WARN",
                    "The archiver has found a missing or corrupt object.",
                    "See [Damage in an archive](../protect/archive-store.md#damage-in-an-archive).");
            case ARCHIVE_STORE_LIMITED -> row("INFO",
                    "The archiver works around a limit of its store.",
                    "See [The store of an archive](../protect/archive-store.md).");
            case REHEARSAL_FAILED -> row("WARN",
                    "The last rehearsal has failed.",
                    "Remove the cause that it names, and [rehearse again](../protect/archive.md#rehearse-a-restore).");
            case NO_BACKUP -> row("INFO",
                    "No node knows of a backup or an archive.",
                    "[Back up](../protect/backup.md) every day.");
            case NO_REHEARSAL -> row("INFO",
                    "No restore of the archive was rehearsed.",
                    "[Rehearse one](../protect/archive.md#rehearse-a-restore).");
            case REHEARSAL_OLD -> row("INFO",
                    "The last rehearsal is [too old](../protect/backup.md#old-and-failed-backups).",
                    "[Rehearse](../protect/archive.md#rehearse-a-restore) on a schedule.");
            case CHECK_FAILED -> row("WARN",
                    "A check has failed, or fields of a node's INFO cannot be read.",
                    "See [When a check fails](../operate/health.md#when-a-check-fails).");
            case REHEARSAL_PASSED -> row("INFO",
                    "The last rehearsal has restored the archive.",
                    "Nothing.");
        };
        // spotless:on
    }
}
