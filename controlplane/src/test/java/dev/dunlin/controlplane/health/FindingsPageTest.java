// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.testkit.GeneratedPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Keeps docs/reference/findings.md complete: it has a row for each [Check], and a new one does not compile without its row. The checklist's
/// findings are strings, so they are looked up in its sources.
class FindingsPageTest {
    private static final String INTRODUCTION =
            """
            # Findings of `clusterctl check`

            `clusterctl check` reports each problem as a *finding* with a fixed name. Search this page for that name to learn what it means and what to do.
            The first table lists the findings of every check, and the second those that `check --production` adds. `bin/dev docs` writes this page.

            The command prints the worst finding first, and a cause before its symptoms, so start at the top. The line `next:` contains the command to run, in
            which you fill in words in capitals, such as `HOST:PORT`. With `-o json`, that command is the list `remedyArguments`.

            | Severity | Meaning |
            |---|---|
            | ERROR | Some data cannot be served, or the nodes contradict each other. |
            | WARN | The cluster works, but is at risk if something else fails. |
            | INFO | A note, which never makes the command fail. |

            ## The exit status of `check`

            `check` exits with 5 if it reports one of the following findings, and otherwise with 0. The default asks whether this cluster serves its data
            safely, so that a script can run it before a restart. A standby or an archive that only lags does not make it fail.

            | `--fail-on` | Findings |
            |---|---|
            | `error` | every error |
            | `degraded`, the default | also the warnings `NODE_UNREACHABLE`, `NODE_LOADING`, `NODE_FAILED`, `REPLICA_LINK_DOWN`, `SHARD_WITHOUT_REPLICA`, `OPEN_SLOT`, `KEEPERS_LOST`, `IN_SYNC_SET_INCOMPLETE`, `MIXED_DURABILITY`, `RELEASE_TOO_OLD`, `DATA_LOST`, `LOGGED_WRITES_FAILED` and `CHECK_FAILED` |
            | `warn` | every error and every warning |

            Lost data is never called healthy. `DATA_LOST` is only a note in a [cache](../operate/cache.md), so `check` exits with 0 there, but its last line
            names the loss, `status` says `DEGRADED`, and the JSON field `health` is `degraded`. That ends when you restore the keys or run `accept-data-loss`.

            ## Disagreements during a change

            Nodes hear of a slot's new owner one after the other, so they disagree for a moment in every migration. `OWNER_CONFLICT` and `VIEWS_DIFFER` are
            therefore reported only if the same disagreement lasts: for 30 s while a workflow runs, and otherwise for a second, which `check` and `status` wait
            for. Without a workflow, `OPEN_SLOT` is a note for that second. While a node does not answer and no workflow runs, all three are reported at once.

            ## Findings of every check

            Commands in the last column are those of [`clusterctl`](clusterctl.md), unless they name another program or are in capitals, as Redis commands are.

            | Finding | Severity | Meaning | What to do |
            |---|---|---|---|
            """;

    private static final String CHECKLIST_INTRODUCTION =
            """

            ## Findings of the production checklist

            `check --production` groups its findings into [items](../operate/production.md#what-the-command-checks). A warning fails its item, unless you accept the risk and name
            the item in `--skip`. Errors and warnings of the table above fail the item that they belong to, or else the item `health`.

            The checklist is also stricter about some of those findings. `ASYNC_NOT_CHOSEN`, `NO_BACKUP`, `NO_REHEARSAL` and `REHEARSAL_OLD` become warnings, and so does
            `SINGLE_POINT_OF_FAILURE` for every machine, or one of several zones, whose loss could stop the cluster.

            | Finding | Item | Severity | Meaning | What to do |
            |---|---|---|---|---|
            """;

    /// Constants in capitals in the checklist's sources that are not findings.
    private static final Set<String> OTHER_WORDS = Set.of("FILE", "NOPERM", "SIZE");

    private record ChecklistRow(
            String id, String item, String severity, String meaning, String remedy) {
        String text() {
            return "| `%s` | %s | %s |\n".formatted(id, item, row(severity, meaning, remedy));
        }
    }

    // spotless:off
    private static final List<ChecklistRow> CHECKLIST = List.of(
            new ChecklistRow("NO_PASSWORD", "authentication", "WARN",
                    "A user needs no password, so any program that reaches a node gets its rights. A user that may only run PING passes, and so does a node that requires client certificates on all data ports.",
                    "For `default`, set `masterauth` on all nodes and then `requirepass`, which needs [no restart](../operate/security.md#one-password). In the chart, `auth.enabled=true` needs a restart of all nodes at once. For another user, run `user set NAME --new-password-file FILE`."),
            new ChecklistRow("SENTINEL_OPEN", "authentication", "INFO",
                    "The Sentinel port lists the nodes to anybody, without a password.",
                    "Set `sentinel-password`, if your clients can send one."),
            new ChecklistRow("DEBUG_ENABLED", "debug", "WARN",
                    "`enable-debug-command` or `enable-protected-configs` is `yes`, so a remote administrator can crash the node or make it overwrite files.",
                    "Set it to `no` or `local` in redis.conf, and restart one node at a time."),
            new ChecklistRow("TLS_OFF", "tls", "WARN",
                    "A node has no `tls-port`, so passwords and data cross the network unencrypted.",
                    "Set up [TLS](../operate/tls.md), which needs a restart of all nodes at once. Skip the item if a service mesh or a VPN encrypts all traffic."),
            new ChecklistRow("PLAIN_LINKS", "tls", "WARN",
                    "`tls-replication` or `tls-cluster` is off, so nodes send data to each other unencrypted.",
                    "Turn both on. A change of `tls-cluster` needs a restart of all nodes at once."),
            new ChecklistRow("PLAIN_PORT", "tls", "WARN",
                    "A node with TLS also accepts clients on a port without it.",
                    "Move those clients to the TLS port, set the plain port to 0, and restart one node at a time."),
            new ChecklistRow("BUS_OPEN", "bus", "WARN",
                    "Passwords do not protect the cluster bus, so a program that reaches its port can join the cluster and read all data.",
                    "Add a [bus secret](../operate/tls.md#a-secret-for-the-cluster-bus) with `clusterctl config set cluster-bus-secret-file=auto`, which needs no restart. In the chart, set `auth.enabled=true`, which does."),
            new ChecklistRow("BUS_OPEN_TO_CLIENTS", "bus", "WARN",
                    "Only TLS protects the bus, and the certificate of any client is accepted there too.",
                    "Add a bus secret, as for `BUS_OPEN`."),
            new ChecklistRow("CERTIFICATE_EXPIRING", "certificates", "WARN",
                    "A certificate or its CA expires within 7 days.",
                    "[Renew it](../operate/tls.md#renewing-certificates). Skip the item if you renew short-lived certificates automatically."),
            new ChecklistRow("CERTIFICATE_UNFIT", "certificates", "WARN",
                    "A certificate does not fit its use. For example, `tls-cluster yes` needs one that allows both server and client authentication.",
                    "Issue a certificate with what the finding names, and [reload it](../operate/tls.md#renewing-certificates)."),
            new ChecklistRow("ADDRESS_NOT_IN_CERTIFICATE", "certificates", "WARN; INFO if this is so on all nodes",
                    "A node announces an address that its certificate does not name, so clients that verify addresses cannot connect.",
                    "Issue a certificate with that `subjectAltName`, from the same CA."),
            new ChecklistRow("START_WOULD_FAIL", "restart", "WARN",
                    "The node would not start again, because a file that it reads at startup is missing or invalid.",
                    "Repair the file before the node stops."),
            new ChecklistRow("BUS_PROBE_FAILED", "restart", "WARN",
                    "With the secrets and certificates in its files, the node cannot open a new bus link, so it could not rejoin after a restart.",
                    "Compare the nodes' bus secrets, certificates and CAs, and check the firewall. If many nodes name the same peer, start there. Restart no node until this passes."),
            new ChecklistRow("REPLICATION_PROBE_FAILED", "restart", "WARN",
                    "The node cannot open a new replication link, so it could not replicate after a restart.",
                    "Check `masteruser`, `masterauth` and `tls-replication` in its files, and the firewall. Restart no node until this passes."),
            new ChecklistRow("REPLICAS_WOULD_BE_REFUSED", "restart", "WARN",
                    "After a restart, the node would refuse the login or the commands of its replicas.",
                    "In the node's files, give the `masteruser` its password and `+psync +replconf`."),
            new ChecklistRow("LOGIN_NOT_SAVED", "restart", "WARN",
                    "After a restart, a user would be missing, or have another password or none.",
                    "Store the user with `user set`, or correct the node's files."),
            new ChecklistRow("SETTINGS_NOT_SAVED", "restart", "WARN",
                    "A restart would change a directive, because of a `CONFIG SET` or an edit of redis.conf.",
                    "To keep the running value, store it with `config set` or write it into redis.conf. To use the file's value, restart one node at a time."),
            new ChecklistRow("SYNC_FILE_KEPT", "restart", "WARN",
                    "A node without persistence keeps the dump file of a full sync, so a restart can bring back deleted keys.",
                    "Run `config set rdb-del-sync-files=yes`."),
            new ChecklistRow("LEFTOVER_DUMP_FILE", "restart", "WARN",
                    "A node without persistence has a dump file, which its next start would load.",
                    "Delete the file from the node's `dir`; see [Running a cache](../operate/cache.md)."),
            new ChecklistRow("AOF_OFF", "persistence", "WARN",
                    "Without an append-only file, a shard whose nodes all crash loses every write since its last save.",
                    "Run `config set appendonly=yes`. For [a cache](../operate/cache.md), skip the item."),
            new ChecklistRow("AOF_NOT_SYNCED", "persistence", "WARN",
                    "With `appendfsync no`, a power failure loses everything that the kernel has not written yet.",
                    "Run `config set appendfsync=everysec`, or `always` if other nodes use that."),
            new ChecklistRow("AOF_NEVER_REWRITTEN", "persistence", "WARN",
                    "`auto-aof-rewrite-percentage` is 0, so the append-only file grows until the disk is full.",
                    "Run `config set auto-aof-rewrite-percentage=100`."),
            new ChecklistRow("NO_MEMORY_LIMIT", "memory", "WARN",
                    "A node has no `maxmemory`, so its data can take all memory. Unless the node knows its memory limit, the kernel then kills it, and later the replica that takes over with the same data.",
                    "Set `maxmemory` to 60% of the memory that the node may use, and no higher than `maxmemory_fitting` in INFO; see [Sizing](../start/sizing.md)."),
            new ChecklistRow("MEMORY_OVERCOMMITTED", "memory", "WARN",
                    "The `maxmemory` of a machine's nodes adds up to more than 80% of its memory. The check sees neither container limits nor other programs.",
                    "Lower `maxmemory`, or move nodes to other machines; see [Sizing](../start/sizing.md)."),
            new ChecklistRow("EVICTION_ON", "memory", "INFO",
                    "A full node evicts keys, which may include locks and jobs.",
                    "Run `config set maxmemory-policy=noeviction`, unless all keys are [a cache](../operate/cache.md)."),
            new ChecklistRow("TOO_FEW_REPLICAS", "failover", "WARN",
                    "A shard has no replica, or a lossless shard has no more nodes than its `--min-copies`, so one failure stops its writes.",
                    "Run `add-node --replica` with an empty node on another machine. In the chart, raise `cluster.replicas`."),
            new ChecklistRow("NO_CANDIDATE", "failover, placement", "WARN",
                    "After the loss of a node, machine or zone, a shard would be left with only replicas that never take over.",
                    "On the node that the finding names, set `cluster-replica-no-failover no`, and `replica-priority` above 0."),
            new ChecklistRow("MIN_REPLICAS_TOO_HIGH", "failover, placement", "WARN",
                    "After such a loss, a shard would have fewer replicas than `min-replicas-to-write`, and refuse writes.",
                    "Lower that directive, or add replicas on other machines."),
            new ChecklistRow("WRONG_MASTERAUTH", "failover", "WARN",
                    "A replica has a wrong `masteruser` or `masterauth`. Its open link still works, but it could not follow a new primary.",
                    "Give it the values of the other nodes, with `CONFIG SET` and in its redis.conf."),
            new ChecklistRow("SLOW_FAILOVER", "failover", "WARN",
                    "`cluster-node-timeout` is over a minute, and the shard of a lost machine is down for that long.",
                    "Run `config set cluster-node-timeout=5000`."),
            new ChecklistRow("ASYNC_NOT_CHOSEN", "failover", "WARN",
                    "A failover can lose the last acknowledged writes, and nobody has chosen that. The cluster is older than the default of lossless mode, was formed by `redis-cli`, or is a cache.",
                    "Run `durability lossless`, or `durability async` to confirm the mode; see [the comparison](../concepts/durability.md)."),
            new ChecklistRow("ASYNC_REPLICATION", "failover", "INFO",
                    "Replication is asynchronous, so a failover can lose the last acknowledged writes.",
                    "If no write may be lost, run `durability lossless`; see [the comparison of the modes](../concepts/durability.md)."),
            new ChecklistRow("ONE_ZONE", "placement", "INFO",
                    "All nodes are in the same zone.",
                    "To survive its loss, spread the nodes over three zones, or keep [a standby](../protect/standby.md)."),
            new ChecklistRow("REHEARSAL_EMPTY", "rehearsal", "INFO",
                    "The last restore test restored no keys, so it says nothing about your data or the time that a restore takes.",
                    "Run `rehearse` again when the cluster contains its data."),
            new ChecklistRow("NOT_CHECKED", "any", "WARN",
                    "Something could not be checked, so the item is `UNKNOWN`. For example, a node is down, the user is missing a right, or there is no archive for a restore test.",
                    "Remove the cause that the finding names. Or check the item yourself, and name it in `--skip`."));

    // spotless:on

    @Test
    void givenTheSourcesOfTheChecklist_whenRead_thenEachOfTheirFindingsHasARow()
            throws IOException {
        var ids = new TreeSet<String>();
        try (Stream<Path> files =
                Files.list(Path.of("src/main/java/dev/dunlin/controlplane/production"))) {
            for (Path file : files.toList()) {
                Pattern.compile("\"([A-Z][A-Z_]+)\"")
                        .matcher(Files.readString(file))
                        .results()
                        .forEach(constant -> ids.add(constant.group(1)));
            }
        }
        ids.removeAll(OTHER_WORDS);

        assertThat(CHECKLIST).map(ChecklistRow::id).containsExactlyInAnyOrderElementsOf(ids);
    }

    @Test
    void givenAllChecks_whenThePageIsMade_thenItIsTheOneInTheManual() throws IOException {
        String rows =
                Stream.of(Check.values())
                        .sorted(Comparator.comparing(Check::name))
                        .map(check -> "| `" + check + "` | " + cells(check) + " |\n")
                        .collect(Collectors.joining());

        String checklist = CHECKLIST.stream().map(ChecklistRow::text).collect(Collectors.joining());

        GeneratedPage.check(
                "reference/findings.md", INTRODUCTION + rows + CHECKLIST_INTRODUCTION + checklist);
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
                    "More than one node claims the same slots, and [that lasts](#disagreements-during-a-change).",
                    "The higher epoch normally wins by itself. After a minute, run `redis-cli --cluster fix`, or in lossless mode `clusterctl durability`.");
            case OPEN_SLOT -> row("WARN; INFO during a workflow or a running migration",
                    "A slot is migrating or importing.",
                    "Run the `reshard` command that `check` prints.");
            case VIEWS_DIFFER -> row("WARN",
                    "A node disagrees with the others about the nodes of the cluster, their roles or the owners of slots, and [that lasts](#disagreements-during-a-change).",
                    "Check again. It clears within seconds, unless the node is partitioned.");
            case CLUSTER_DOWN -> row("ERROR",
                    "Nodes report `cluster_state:fail`, and serve no clients.",
                    "This is a symptom, so act on the first finding. The [runbooks](../runbooks/README.md) lead from there.");
            case NODE_UNREACHABLE -> row("ERROR for a primary with slots; else WARN",
                    "A node of the cluster does not answer, is busy with a script, or another node answers at its address.",
                    "End a script with SCRIPT KILL, and continue or kill a frozen process. Otherwise start the node, or replace it; see [A node is lost](../runbooks/node-lost.md).");
            case NODE_FAILED -> row("ERROR if failed; WARN if suspected",
                    "A node answers `check`, but other nodes consider it down.",
                    "Look at the network between the nodes, and at `BUS_LINK_REFUSED`.");
            case BUS_LINK_REFUSED -> row("ERROR",
                    "Two nodes run, but a secret or a certificate keeps them from connecting.",
                    "See [When bus links are refused](../operate/tls.md#when-bus-links-are-refused).");
            case NO_BUS_SECRET -> row("WARN",
                    "The cluster has a password, but a node without it can join the cluster bus.",
                    "Run `clusterctl config set cluster-bus-secret-file=auto`, which [adds a secret](../operate/tls.md#a-secret-for-the-cluster-bus) without downtime.");
            case REPLICA_LINK_DOWN -> row("WARN",
                    "A replica is not connected to its primary.",
                    "It reconnects by itself. If its login is refused, correct `masteruser` and `masterauth`.");
            case REPLICA_NOT_A_MEMBER -> row("INFO",
                    "A server outside the cluster replicates from a node, or tries to.",
                    "Stop it, unless you attached it on purpose; see [A replica is not a member](../operate/troubleshooting.md#a-replica-is-not-a-member).");
            case SHARD_WITHOUT_REPLICA -> row("WARN; INFO in a cluster that is meant to have no replicas",
                    "No replica can take over if this primary fails.",
                    "Start the replica, or run `add-node --replica`; see [A node is lost](../runbooks/node-lost.md). For a [cache](../operate/cache.md) that needs none, run `scale --replicas 0`.");
            case PRIMARY_WITHOUT_SLOTS -> row("INFO", "A primary owns no slots.", "Run `rebalance`.");
            case SHARED_HOST -> row("WARN",
                    "All nodes of a shard are on one host, although the cluster has several.",
                    "Run `rebalance --spread-replicas`; see [Zones and hosts](../operate/scaling.md#zones-and-hosts).");
            case SLOT_IMBALANCE -> row("INFO",
                    "A primary is more than 5% away from an even share of the slots.",
                    "Run `rebalance --dry-run`.");
            case MIXED_VERSIONS -> row("INFO",
                    "Nodes run different versions.",
                    "Finish the [upgrade](../upgrade/upgrading.md).");
            case RELEASE_TOO_OLD -> row("WARN",
                    "A node runs a release before 1.3.0, which cannot share a cluster with this one. No workflow starts while that node answers.",
                    "Go [through 1.3.0, or stop all nodes](../upgrade/upgrading.md#from-a-release-before-130).");
            case SHARD_STOPPED -> row("ERROR",
                    "A lossless shard accepts no writes, because it waits for more in-sync replicas, a disk, a node with all its writes, or its keepers (the witnesses that store its in-sync set).",
                    "Provide what the finding says it waits for. If it advises `recover`, see [The majority is lost](../runbooks/majority-lost.md).");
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
                    "A primary's mean TTL suggests that [an import](backup-reference.md#ttls-during-an-import) has extended the TTLs, and not restored them yet.",
                    "If the import was interrupted, run `import --release-times`.");
            case FILES_DAMAGED -> row("WARN until the node has data again; then INFO",
                    "A node has found a damaged file.",
                    "Start the other nodes of its shard, and check its disk; see [Damaged files](../runbooks/damaged-files.md).");
            case LOGGED_WRITES_FAILED -> row("WARN",
                    "Commands of the append-only file failed at the node's start, so their writes are missing.",
                    "Write the affected keys again, and run `BGREWRITEAOF`; see [A logged write has failed](../operate/troubleshooting.md#a-logged-write-has-failed).");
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
                    "See [The majority is lost](../runbooks/majority-lost.md).");
            case SHARD_LOST -> row("ERROR",
                    "The primary and all replicas of a shard are down.",
                    "See [A shard is lost](../runbooks/shard-lost.md).");
            case KEEPERS_LOST -> row("ERROR; WARN while the shard still commits",
                    "Most keepers of a lossless shard are down.",
                    "Start them again. If they are gone for good, see [The majority is lost](../runbooks/majority-lost.md).");
            case SINGLE_POINT_OF_FAILURE -> row("WARN or INFO",
                    "The loss of one machine or zone would stop the cluster. The severity is only INFO if that would be true only after a failover, or if all nodes share one machine.",
                    "Let [all nodes vote](../operate/scaling.md#who-votes), or spread them over three machines or zones.");
            case SLOTS_HELD -> row("ERROR; WARN on a node that does not own them",
                    "Clients get `LOADING` in slots that wait for a restore or a recovery.",
                    "[Finish the load, or give it up](../protect/restore.md#what-clients-see-of-a-restore).");
            case DATA_LOST -> row("WARN; INFO if the loss is expected",
                    "A primary serves without writes that it had before a restart, or that another node of its lossless shard knows to be committed.",
                    "Restore the missing keys, or run `accept-data-loss NODE`; see [A primary has restarted without its data](../runbooks/node-lost.md#a-primary-has-restarted-without-its-data).");
            case BACKUP_FAILED -> row("WARN",
                    "The last backup has failed.",
                    "Read its output, and [back up again](../protect/backup.md#old-and-failed-backups).");
            case BACKUP_OLD -> row("WARN; INFO beside an archive that is up to date",
                    "The last complete backup is older than `cluster-backup-max-age`.",
                    "[Back up](../protect/backup.md#old-and-failed-backups), or raise that directive.");
            case WRITES_REFUSED -> row("ERROR",
                    "A primary answers writes with `OOM`, `NOREPLICAS` or `MISCONF`.",
                    "For `OOM`, see [Memory is full](../runbooks/memory-full.md), and for `MISCONF`, [A disk is full](../runbooks/disk-full.md). For `NOREPLICAS`, start the replicas.");
            case COMMITS_WAITING -> row("ERROR",
                    "A lossless primary has held back replies for a second or more.",
                    "Repair the replica or the disk that it names.");
            case COMMITS_SLOW -> row("WARN from ten on; otherwise INFO",
                    "Commits of the last minute took half a second or more.",
                    "Look at the replica or the disk that it names; see [Why a write waited](../applications/lossless.md#why-a-write-waited).");
            case CONNECTIONS_REFUSED -> row("ERROR",
                    "A node has reached `maxclients`.",
                    "Close idle connections, or raise the limit.");
            case MEMORY_NEAR_LIMIT -> row("WARN",
                    "A primary uses more than 90% of `maxmemory`, or of what its memory limit leaves for data, and can evict nothing.",
                    "Delete keys, add shards, or raise the limit; see [Memory is full](../runbooks/memory-full.md).");
            case MAXMEMORY_TOO_HIGH -> row("WARN",
                    "A node's `maxmemory` does not fit its memory limit, so it may evict keys or refuse writes earlier.",
                    "Lower `maxmemory` to the size that the finding names, or raise the limit; see [Sizing](../start/sizing.md#memory).");
            case CLUSTER_DEMOTED -> row("ERROR",
                    "Shards refuse writes, because a switchover has not ended or the partner was promoted.",
                    "[Finish the switchover](../protect/standby.md#switch-over), or [rejoin the cluster](../runbooks/region-lost.md).");
            case CLUSTER_FENCED -> row("ERROR",
                    "The cluster refuses writes, because it had no role and its partner is active.",
                    "[Rejoin it](../protect/standby.md#rebuild-a-region).");
            case PARTNER_HAS_DATA -> row("ERROR",
                    "The cluster has no role, and fails `/active` because its partner has the data.",
                    "Run `standby status`, which prints the commands.");
            case PARTNER_NOT_ASKED -> row("WARN; ERROR if writes are refused",
                    "The cluster has no role, and no standby agent has asked its partner.",
                    "Start `standby follow`; see [Rebuild a region](../protect/standby.md#rebuild-a-region).");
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
                    "The archive [lags](../protect/followers.md#monitor) behind the cluster, or has not followed it since its nodes lost their data.",
                    "Start `archive` with its former options, or read its warnings. After a loss, first restore what is missing.");
            case SYNC_FAILED -> row("WARN; INFO if the shard lacks no copy",
                    "A primary has dropped a replica, a backup, an archiver or a standby agent, or a full sync has failed.",
                    "See [A sync fails](../operate/troubleshooting.md#a-sync-fails).");
            case ACL_DENIALS -> row("WARN",
                    "The rules of a user have denied its commands at least 5 times. The finding ends 10 minutes after the last denial, or when the rules change. It needs `+acl\\|users`, and ignores what monitoring merely tries, such as CONFIG GET.",
                    "Run `call ACL LOG` to see the clients and keys. Correct the application, or [allow what it needs](../operate/security.md#users).");
            case ASYNC_NOT_CHOSEN -> row("INFO",
                    "The cluster could be lossless, but is async without anybody's choice, for example because it was moved from Redis node by node.",
                    "Run `durability lossless`, or `durability async` to confirm the mode; see [the comparison](../concepts/durability.md).");
            case MIN_COPIES_LOWERED -> row("WARN",
                    "A plan has lowered the default of [`min-copies`](../applications/lossless.md#too-few-copies) to 1, and every shard has two replicas in sync again.",
                    "Run `durability lossless`, which returns it to 2. To keep 1, add `--min-copies 1`.");
            case NODE_WITHOUT_PASSWORD -> row("WARN",
                    "A node serves clients that have not logged in, although other nodes require a password.",
                    "Give it the `requirepass` or the ACL file of the others; see [Users and passwords](../operate/security.md).");
            case NODE_LOADING -> row("ERROR for a primary with slots; else WARN",
                    "A node loads its files, or the data of a full sync, and answers clients with `LOADING`.",
                    "Wait. `INFO persistence` on the node shows the progress.");
            case WRITES_PAUSED -> row("WARN",
                    "CLIENT PAUSE holds the writes of a primary for more than 10 further seconds.",
                    "Run `call CLIENT UNPAUSE`, unless the pause is still needed.");
            case FAILOVER_AT_RISK -> row("WARN",
                    "The next failover of a shard would not work: no replica may take over, the primary's `masterauth` is wrong, or a replica has too little `maxmemory` or cannot write its files. The plan of `restart` warns of the same.",
                    "Correct what the finding names.");
            case DISK_NEAR_LIMIT -> row("WARN",
                    "The disk of a node has less room than its data takes in memory, so its next AOF rewrite or save may fail. Nodes that share a disk are judged one by one.",
                    "Free or enlarge the disk; see [A disk is full](../runbooks/disk-full.md).");
            case MASTERAUTH_MISSING -> row("WARN",
                    "A primary has no `masterauth`, so it could not replicate after a failover.",
                    "Set it; see [Users and passwords](../operate/security.md).");
            case MAJORITY_AT_RISK -> row("WARN",
                    "Voters are down, and the cluster stops if one more fails.",
                    "Start or replace them before you stop another node; see [A node is lost](../runbooks/node-lost.md).");
            case DATA_SET_ASIDE -> row("WARN",
                    "A node has kept data that was replaced.",
                    "[Merge or delete the copy](../protect/set-aside.md#is-a-copy-needed).");
            case LOST_NODE_RETURNED -> row("WARN",
                    "A node that was declared lost runs again. It serves nothing.",
                    "[Merge its keys, and reset it](../protect/set-aside.md#a-lost-node-that-has-returned).");
            case LOST_NODE_MISSING -> row("INFO",
                    "A node that was declared lost does not answer.",
                    "If its files are left, start it, so that you can [merge its keys](../protect/set-aside.md#a-lost-node-that-has-returned). Otherwise the note ends after 30 days.");
            case FOLLOWER_FAILING -> row("WARN",
                    "An archiver or standby agent has a [lasting error](../protect/followers.md#lasting-errors).",
                    "The finding names the cause and the next step.");
            case BOTH_ACTIVE -> row("ERROR",
                    "Both clusters of a pair accept writes.",
                    "Run `standby status`, which says which one must rejoin.");
            case SOURCE_LACKS_WRITES -> row("ERROR",
                    "The standby may have the only copy of writes.",
                    "See [When the source lacks writes](../protect/standby.md#when-the-source-lacks-writes).");
            case STANDBY_MISSING -> row("WARN",
                    "No standby gets the writes of this active cluster.",
                    "Start `standby follow`, or rejoin the other cluster. `standby end` turns this check off.");
            case ARCHIVE_EMPTY -> row("WARN",
                    "An archiver has been started, but the nodes know of no restore point of this cluster.",
                    "Start `archive`, unless its first base backup is still running.");
            case ARCHIVE_DAMAGED -> row("WARN",
                    "The archiver has found a missing or corrupt object.",
                    "`backup PLACE --verify` lists the objects, and the times that can still be restored. Find out what else changes the storage of [the archive](../protect/archive.md#damage-in-an-archive).");
            case ARCHIVE_GAP -> row("WARN",
                    "The archive has got a gap in the last 24 hours. The times before and after it can be restored.",
                    "The archiver's log names [the cause](../protect/followers.md#when-slots-are-copied-again). Nothing repairs a gap, so the finding ends by itself.");
            case ARCHIVE_SHORT_OF_SPACE -> row("WARN",
                    "The archive's directory has no space for another base backup.",
                    "Enlarge its file system, or move the archive, before [the log stops too](../protect/archive.md#disk-space).");
            case ARCHIVE_ON_NODE_DISK -> row("INFO",
                    "The archive is on the file system of a node, and would be lost with it. `check --production` fails on that.",
                    "Move it to [another machine's storage](../protect/archive.md#where-to-keep-it), or use S3.");
            case ARCHIVE_STORE_LIMITED -> row("INFO",
                    "The archiver works around a limit of its storage.",
                    "The finding names the limit; see [The store of an archive](backup-reference.md#the-store-of-an-archive).");
            case REHEARSAL_FAILED -> row("WARN",
                    "The last restore test has failed.",
                    "Remove the cause that it names, and run [`rehearse`](clusterctl.md#rehearse) again.");
            case NO_BACKUP -> row("INFO",
                    "No node knows of a backup or an archive.",
                    "[Back up](../protect/backup.md) every day.");
            case NO_REHEARSAL -> row("INFO",
                    "The archive has had no restore test.",
                    "Run [`rehearse`](clusterctl.md#rehearse).");
            case REHEARSAL_OLD -> row("INFO",
                    "The last restore test is more than 35 days old.",
                    "Run [`rehearse`](clusterctl.md#rehearse) on a schedule.");
            case CHECK_FAILED -> row("WARN",
                    "A check itself has failed, or fields of a node's INFO cannot be read.",
                    "For unreadable fields, use `clusterctl` and a control plane of that node's release. An exception is a bug: report it with the file of `support-bundle`.");
            case REHEARSAL_PASSED -> row("INFO", "The last restore test has restored the archive.", "Nothing.");
        };
        // spotless:on
    }
}
