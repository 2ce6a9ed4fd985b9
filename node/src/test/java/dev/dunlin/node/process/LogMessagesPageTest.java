// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.testkit.GeneratedPage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Keeps docs/reference/log-messages.md complete: each error in the node's sources needs an entry here, and each entry needs its error.
class LogMessagesPageTest {
    private static final String INTRODUCTION =
            """
            # Errors in a node's log

            This page lists every message that Dunlin's code logs on a node at the level `ERROR`, with its meaning and what to do about it. Search it for the
            first words of your line; `...` stands for the parts that vary. If there are several errors, start with the earliest, because the others often follow
            from it. [Troubleshooting](../operate/troubleshooting.md) explains warnings, and the errors that clients get.

            `bin/dev docs` writes this page, and takes the messages from the source code.
            """;

    private static final String REPORTING =
            """

            ## Reporting a bug

            Run [`clusterctl support-bundle`](clusterctl.md#support-bundle) while the problem lasts, and attach its file to your report, together with the error,
            its stack trace and the lines before it. The bundle contains no keys or secrets, but a stack trace can, so read the log before you share it.
            """;

    /// @param words the message up to its first field or the end of its first sentence
    private record Entry(String words, String meaning, String remedy) {}

    private record Topic(String title, List<Entry> entries) {}

    // spotless:off
    private static final List<Topic> TOPICS = List.of(
            topic("Starting and stopping",
                    new Entry("not started",
                            "The node has given up during its start, and the process exits with status 1. Typical reasons are a port that is in use, a directory that the node cannot write to, and a data file that it cannot load.",
                            "Correct what `reason` names, and start the node again. For a checksum mismatch or a bad file format, follow [Damaged files](../runbooks/damaged-files.md). [The node does not start](../operate/troubleshooting.md#the-node-does-not-start) explains other reasons."),
                    new Entry("the node on port {} had to stop, so the process exits",
                            "A node has failed, and the process exits with status 1, together with any other nodes that it runs. This line is only the consequence.",
                            "Look up the error before this line, and start the process again. If the node cannot return, follow [A node is lost](../runbooks/node-lost.md)."),
                    new Entry("Error trying to save the DB, can't exit.",
                            "The final save of a shutdown has failed. Exiting would lose data, so the node keeps serving. After a signal, it retries every 5 seconds.",
                            "Free space in `dir` or repair the disk; see [A disk is full](../runbooks/disk-full.md). If a replica or the append-only file already contains the data, you can stop the node with `SHUTDOWN NOSAVE` instead."),
                    new Entry("exiting without saving: a script has written and did not finish within shutdown-timeout",
                            "A shutdown found a script running that had already written. A save would have stored half of its work, so the process exits with status 1 instead. Writes since the last save exist only in the append-only file and on replicas.",
                            "Start the node again, and fix the script, which the line `script stopped for shutdown` names. If your scripts need longer, raise `shutdown-timeout`."),
                    new Entry("exiting without saving: the event loop has stalled",
                            "After a signal, the node's event loop made no progress for 10 seconds, for example in one very long command or on a machine that swaps. The process exits with status 1. Writes since the last save exist only in the append-only file and on replicas.",
                            "Start the node again. Check the machine for swapping, and your applications for commands on very large values.")),
            topic("Disk and files",
                    new Entry("append-only file cannot be written",
                            "A write or fsync of the append-only file has failed, usually because the disk is full. A primary refuses writes with `MISCONF` meanwhile. The node retries ten times a second, and repeats this line every 30 seconds.",
                            "Free space or repair the disk, as in [A disk is full](../runbooks/disk-full.md). Do not restart the node: it recovers by itself, and then logs `append-only file can be written again`."),
                    new Entry("cannot create the append-only file",
                            "The node has to start a new append-only file, for example after `CONFIG SET appendonly yes`, but cannot create it. It retries every second. Until that succeeds, a crash loses the writes that no dump file or replica contains.",
                            "Check that the node may write to `dir` and its `appendonlydir`, and that the disk has space; see [A disk is full](../runbooks/disk-full.md)."),
                    new Entry("append-only file not closed",
                            "The operating system reported an error when the node closed the append-only file, for example at shutdown or after `appendonly no`. The last writes may be missing from the file.",
                            "Check the disk and the kernel's log. If the node still runs, run `BGSAVE` on it once the disk works."),
                    new Entry("append-only file is not complete",
                            "At shutdown, the last write of the append-only file failed or took more than 60 seconds, so the file may be missing the latest writes. In lossless mode, the node cannot vouch for writes that it had not synced.",
                            "Repair the disk before you start the node again; see [A disk is full](../runbooks/disk-full.md). If a replica contains the newer data, let it take over first. A cluster does that by itself."),
                    new Entry("append-only file not loaded",
                            "`DEBUG LOADAOF` could not load the append-only file. Unless it was refused before it began, as during a rewrite, it has already dropped the data in memory.",
                            "During a rewrite, repeat the command later. Otherwise copy `appendonlydir` to a safe place, and restart the node. If it finds damage, follow [Damaged files](../runbooks/damaged-files.md)."),
                    new Entry("the append-only file is damaged",
                            "While it opened the append-only file for writing, the node found existing files that it cannot use, such as a corrupt manifest. They are [set aside](../protect/set-aside.md) (quarantined), and the node starts a new file from the data in memory.",
                            "Check the disk. If keys are missing, follow [Damaged files](../runbooks/damaged-files.md). Otherwise delete the set-aside copy."),
                    new Entry("the background check has found a damaged file; the data in memory is intact, check the disk",
                            "The periodic check of the node's files has found a file that no longer matches its checksum. The node rewrites an append-only file from memory. It saves a dump file again only if it has save points.",
                            "Do not restart the node until the rewrite has finished. For a dump file without save points, run `BGSAVE`. Unless somebody has edited the file, suspect the disk, and replace the node if this recurs. See [Damaged files](../runbooks/damaged-files.md)."),
                    new Entry("the files are damaged, so this node starts without data and needs a full sync from its shard",
                            "A node of a cluster found damaged data files at its start. It answers reads with `LOADING` and cannot be a primary until another node of its shard has sent it the data.",
                            "Make sure that the other nodes of the shard are running; the repair is then automatic. Afterwards check the disk. See [Damaged files](../runbooks/damaged-files.md)."),
                    new Entry("the files are damaged, and {}",
                            "The node cannot load its files and cannot get the data elsewhere, so it exits. The message says why: either `its shard has no other copy of the data`, or `no other node of its shard has taken over`.",
                            "If the shard has another node, start that one first, and then this one. Otherwise restore a backup, or truncate the file at the damage; [Damaged files](../runbooks/damaged-files.md) has the steps."),
                    new Entry("cannot change the incarnation file, so this node acknowledges no writes",
                            "In lossless mode, the file `appendonlydir/incarnation` is a node's proof that its append-only file contains every write that it has acknowledged. The node cannot write or delete this file, so it stops acknowledging. It drops out of the in-sync set, and if it was the primary, an in-sync replica takes over. A shard without such a replica accepts no writes.",
                            "Free space, repair the disk, or correct the permissions of `appendonlydir`; see [A disk is full](../runbooks/disk-full.md). The node keeps retrying, and needs no restart. If the disk cannot be repaired, stop the node and [replace it](../runbooks/node-lost.md). Do not edit the file."),
                    new Entry("cannot write the incarnation file, so this node must sync before it can lead",
                            "A lossless node with `appendfsync everysec` could not record at shutdown that its append-only file is complete. Its next start therefore counts as one after a crash: it must catch up with another node before it can be the primary.",
                            "Repair the disk, and start the node while another in-sync replica or the primary of its shard is running. If the whole shard was stopped and does not resume, `clusterctl check` prints the next step."),
                    new Entry("cannot check or repair nodes.conf",
                            "The periodic check could not read `nodes.conf` or its copy, or could not write it again. The node keeps running, but it stops if it cannot save the next change of the cluster's state.",
                            "Check the permissions of `dir`, and its disk; see [A disk is full](../runbooks/disk-full.md).")),
            topic("Replication",
                    new Entry("replica diverged: it could not apply a write of its primary",
                            "A replica no longer has the same data as its primary. It requests a full sync by itself, after a delay that grows from 1 to 60 seconds. Until then it does not count for `WAIT`, and is not elected.",
                            "A single occurrence repairs itself. If it recurs, remove the cause in `reason`. The usual ones are a primary that runs a newer Redis, a replica with less memory or fewer databases than its primary, and clients that write to the replica. See [A replica has diverged](../operate/troubleshooting.md#a-replica-has-diverged)."),
                    new Entry("== CRITICAL == This {} is sending an error to its {}: '{}' after processing the command '{}'",
                            "A write that had succeeded before has failed when this node repeated it, so the write is missing here. As in Redis, the line reads `This replica is sending an error to its master` for a write from the primary, and `This AOF-loading-client is sending an error to its server` for one from the append-only file. With `propagation-error-behavior panic`, the node stops.",
                            "A replica repairs itself with a full sync. On a primary, copy `appendonlydir` before a rewrite removes the command, write the affected keys again, and run `BGREWRITEAOF`. See [A logged write has failed](../operate/troubleshooting.md#a-logged-write-has-failed)."),
                    new Entry("the loaded data has diverged: it lacks a write that could not be applied",
                            "The node saved its files while it was missing a write, or a command of its append-only file has just failed. The line ends with `A full sync will repair it` on a replica, and with `This node serves it as a primary` on a primary.",
                            "A replica needs nothing. On a primary, find the command in an earlier `== CRITICAL ==` line, write the affected keys again or [restore](../protect/restore.md) them, and run `BGREWRITEAOF`."),
                    new Entry("promoted with diverged data: writes of the former primary are missing",
                            "A forced failover or `REPLICAOF NO ONE` has promoted a replica that had diverged. It is missing the write that failed, and all writes after it.",
                            "If the former primary still has its data, copy its files before it rejoins, because it will get a full sync from this node. Then [merge the missing keys](../protect/set-aside.md) from that copy, or [restore](../protect/restore.md) them from a backup."),
                    new Entry("primary has older data: it may lack writes that this replica has, as after a restart from an older file",
                            "Outside a cluster, a primary has come back empty or with older data. By default the replica [sets its data aside](../protect/set-aside.md), and then copies that of the primary. With an `allkeys-*` policy or `set-aside-max-size 0`, it keeps no copy, and the line says `The full sync DELETES them here`. With `replica-refuse-older-primary yes`, it says `This replica keeps its data`, and replication stops.",
                            "If the replica has kept its data, run `REPLICAOF NO ONE` on it, and make the former primary its replica. To accept the loss instead, repeat `REPLICAOF` with the same address. If it has set its data aside, merge that copy into the primary. If the writes were deleted, [restore](../protect/restore.md) them. To prevent this, set `appendonly yes` on the primary."),
                    new Entry("data set not loaded",
                            "A replica could not load the snapshot of a full sync. It had already dropped its old data, so it is empty until a later attempt succeeds. It retries by itself.",
                            "Correct what `reason` names. If the data does not fit, give the replica as much memory as its primary; see [Memory is full](../runbooks/memory-full.md). If the primary is a newer Redis or uses modules, see [the data that Dunlin accepts](redis-versions.md)."),
                    new Entry("full sync failed",
                            "As an error with a stack trace, this is a primary that hit an unexpected exception while it sent a snapshot. The sync is abandoned, and the replica retries. A warning with the same words comes from a replica, and its `reason` says why its attempt has failed.",
                            "If the stack trace shows an `OutOfMemoryError`, see [Memory is full](../runbooks/memory-full.md). Otherwise, [report the bug](#reporting-a-bug)."),
                    new Entry("replica dropped",
                            "The primary hit an unexpected exception while it sent writes to this replica, and has closed that link. The replica reconnects by itself. With any other `reason`, the line is a warning, which [A sync fails](../operate/troubleshooting.md#a-sync-fails) explains.",
                            "If the stack trace shows an `OutOfMemoryError`, see [Memory is full](../runbooks/memory-full.md). Otherwise, [report the bug](#reporting-a-bug)."),
                    new Entry("replication link failed",
                            "A replica hit an unexpected exception on the link to its primary. It closes the link and reconnects by itself.",
                            "If the stack trace shows an `OutOfMemoryError`, see [Memory is full](../runbooks/memory-full.md). Otherwise, [report the bug](#reporting-a-bug).")),
            topic("Cluster and configuration",
                    new Entry("cluster bus stopped",
                            "The node could not save `nodes.conf`, or hit an internal error in the cluster protocol. A vote that is not on disk could be given twice, so the node leaves the cluster bus at once and exits. If it was a primary, a replica can take over.",
                            "If the stack trace shows an `IOException`, free space or repair the disk, as in [A disk is full](../runbooks/disk-full.md). Otherwise, [report the bug](#reporting-a-bug). Then start the node again."),
                    new Entry("cluster bus has stopped, so the node stops",
                            "This line follows `cluster bus stopped`, and has the same cause.",
                            "See [cluster bus stopped](#cluster-bus-stopped)."),
                    new Entry("cannot notify the node that the cluster bus stopped",
                            "After `cluster bus stopped`, the node's shutdown could not be started, so the process may keep running without its cluster.",
                            "Stop the process if it still runs, and continue as for [cluster bus stopped](#cluster-bus-stopped)."),
                    new Entry("cannot announce the new address, keeping the previous one",
                            "The host name in `cluster-announce-ip` has had no address for a minute, or only a loopback address. Clients and other nodes still get the previous address.",
                            "Correct the DNS record or the name. The node keeps looking the name up, so it needs no restart."),
                    new Entry("cannot write the stored configuration",
                            "The node could not write the [settings, users and libraries](../operate/settings.md) that it stores for the cluster. They are in effect, but after a restart the node has to fetch them from another node.",
                            "Free space in `dir` or repair the disk; see [A disk is full](../runbooks/disk-full.md). Then run `clusterctl config sync`."),
                    new Entry("cannot write a copy of the stored configuration",
                            "The stored configuration is kept in two files. At its start, the node found one of them missing, outdated or damaged, and could not write it again. It runs with the content of the other.",
                            "Free space in `dir`, or correct its permissions; see [A disk is full](../runbooks/disk-full.md). The next periodic file check writes the file again."),
                    new Entry("cannot take back settings that were not stored",
                            "A change of settings was refused because the node could not store it, and the node then failed to restore the previous value of `name`. It may be running with a value that the other nodes do not have.",
                            "Repair the disk. Then compare the nodes with `clusterctl config get NAME`, and set the value that you want with `clusterctl config set`."),
                    new Entry("function library cannot be used",
                            "The top-level code of a library from a file or from the primary failed or was killed, so its functions are unavailable on this node. The node keeps the source.",
                            "Correct the error in `reason` and load the library again with `clusterctl function set` or `FUNCTION LOAD REPLACE`, or delete it. See [Scripting](scripting.md).")),
            topic("Internal errors",
                    new Entry("node stops because of an internal error (broken invariant)",
                            "The node can no longer be sure that its data is correct, so it exits and lets a replica take over. The cause is a bug, a lack of memory in the middle of a write, or a failed write under `propagation-error-behavior panic`.",
                            "Start the node again. If the stack trace shows an `OutOfMemoryError`, see [Memory is full](../runbooks/memory-full.md). Otherwise, [report the bug](#reporting-a-bug)."),
                    new Entry("the process ends because of an unexpected error",
                            "An unexpected exception has reached the main thread, usually during the start, and the process exits with status 1.",
                            "A `LinkageError`, such as `NoClassDefFoundError` or `UnsatisfiedLinkError`, points to an incomplete installation or an [unsupported platform](platforms.md), so install Dunlin again. Otherwise, [report the bug](#reporting-a-bug)."),
                    new Entry("command failed",
                            "A command hit a bug before it had changed any key, and its client got `ERR internal error`. The node keeps serving. It logs one such failure every 10 seconds, and counts all of them in the INFO field `internal_errors`.",
                            "[Report the bug](#reporting-a-bug), and avoid that form of the command meanwhile."),
                    new Entry("client closed",
                            "The node hit an unexpected exception while it served this client, and has closed the connection. Other clients are not affected. With any other `reason`, the line is not an error.",
                            "If the stack trace shows an `OutOfMemoryError`, see [Memory is full](../runbooks/memory-full.md). Otherwise, [report the bug](#reporting-a-bug)."),
                    new Entry("connection of the primary port closed",
                            "The node hit an unexpected exception while it relayed a client of the [primary port](../applications/one-shard.md) to the primary. Only that connection is closed.",
                            "If the stack trace shows an `OutOfMemoryError`, see [Memory is full](../runbooks/memory-full.md). Otherwise, [report the bug](#reporting-a-bug)."),
                    new Entry("snapshot failed",
                            "A large value was not written completely, so the node has abandoned the save, rewrite or full sync instead of producing an unreadable file. The data in memory and the previous files are unchanged.",
                            "[Report the bug](#reporting-a-bug). A failed save can make the node refuse writes with `MISCONF`, so run `BGSAVE` again."),
                    new Entry("periodic task failed",
                            "A piece of the node's regular background work threw an exception, and will run again. If the line names a `duty`, and that duty keeps failing for 10 seconds, the node stops.",
                            "If the stack trace shows an `OutOfMemoryError`, see [Memory is full](../runbooks/memory-full.md). Otherwise, [report the bug](#reporting-a-bug)."),
                    new Entry("an event loop step failed",
                            "One step of the node's shutdown threw an exception. The remaining steps still run.",
                            "[Report the bug](#reporting-a-bug)."),
                    new Entry("thread has failed",
                            "A background thread has ended with an exception that nothing handled. The process keeps running, but that thread's work may have stopped.",
                            "Restart the node with `clusterctl restart HOST:PORT`. If the stack trace shows an `OutOfMemoryError`, see [Memory is full](../runbooks/memory-full.md). Otherwise, [report the bug](#reporting-a-bug)."),
                    new Entry("HTTP request failed; further failures are not logged",
                            "The node hit an unexpected exception while it answered a health check or `/metrics` on `http-port`, and replied with status 500. Redis clients are not affected.",
                            "[Report the bug](#reporting-a-bug)."),
                    new Entry("audit log stopped",
                            "The thread that writes the [audit log](../operate/security.md#the-audit-log) was interrupted, so no further records are written.",
                            "Restart the node to resume the audit log, and [report the bug](#reporting-a-bug).")));
    // spotless:on

    private static Topic topic(String title, Entry... entries) {
        return new Topic(title, List.of(entries));
    }

    @Test
    void givenTheErrorsInTheSources_whenThePageIsMade_thenItExplainsExactlyThose()
            throws IOException {
        Map<String, List<String>> formats =
                LoggedErrors.ofNode().stream()
                        .collect(groupingBy(format -> format.split(" \\w+=|\\. ", 2)[0]));

        assertThat(TOPICS.stream().flatMap(topic -> topic.entries().stream()).map(Entry::words))
                .as("the entries in LogMessagesPageTest; correct them, and run `bin/dev docs`")
                .containsExactlyInAnyOrderElementsOf(formats.keySet());

        var page = new StringBuilder(INTRODUCTION);
        for (Topic topic : TOPICS) {
            page.append("\n## ").append(topic.title()).append('\n');
            for (Entry entry : topic.entries()) {
                page.append(
                        "\n### %s\n\n```text\n%s\n```\n\n%s\n\n**What to do:** %s\n"
                                .formatted(
                                        entry.words().split(": '", 2)[0],
                                        String.join(
                                                "\n",
                                                formats.getOrDefault(entry.words(), List.of())),
                                        entry.meaning(),
                                        entry.remedy())
                                .replace("{}", "..."));
            }
        }
        GeneratedPage.check("reference/log-messages.md", page + REPORTING);
    }

    @Test
    void givenLoggersOfAnyName_whenTheirSourceIsRead_thenOnlyTheirErrorsAreFound() {
        String source =
                """
                Logger audit = LoggerFactory.getLogger(A.class);
                audit.error("one reason=\\"{}\\"", e);
                LOG.error(
                        "two"
                                + " halves");
                LoggerFactory.getLogger(A.class).error("three");
                LOG.warn("a warning");
                reply.error("a reply");
                """;

        assertThat(LoggedErrors.in("A.java", source))
                .containsExactly("one reason=\"{}\"", "two halves", "three");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "LOG.error(text);",
                "LOG.error(\"a \" + b);",
                "LOG.atError().log(\"a\");",
                "each(LOG::error);"
            })
    void givenAnErrorWithoutALiteralFormat_whenItsSourceIsRead_thenThatFails(String source) {
        assertThatThrownBy(() -> LoggedErrors.in("A.java", source)).hasMessageContaining("A.java");
    }
}
