// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.setaside;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.ClusterTag;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.file.DataFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Collectors;

/// One node with copies. It need not be a member of the cluster, but has the same credentials.
///
/// Thread: the caller's.
public final class CopyHolder {
    private static final Duration POLL_PERIOD = Duration.ofMillis(100);
    private static final Duration SAVE_MAX = Duration.ofMinutes(30);

    private final Servers servers;
    private final HostPort address;
    private final Progress progress;

    /// @param node `HOST:PORT`
    public CopyHolder(Servers servers, String node, Progress progress) throws IOException {
        HostPort parsed = HostPort.parse(node);
        if (parsed == null) {
            throw new BackupException(
                    BackupException.Kind.USAGE,
                    "the node must be HOST:PORT",
                    clusterctl("set-aside list"));
        }
        if (servers.isForOneCluster()) {
            CopySearch.requireKnown(servers, parsed);
        }
        this.servers = servers;
        this.address = parsed;
        this.progress = progress;
    }

    public List<ListedCopy> copies() throws IOException {
        return servers.ask(address, NodeAnswer::of).copies();
    }

    /// {@return the cluster that the node is in now}
    public ClusterTag cluster() throws IOException {
        return servers.ask(address, ClusterTag::read);
    }

    public ListedCopy find(String name) throws IOException {
        List<ListedCopy> all = copies();
        for (ListedCopy copy : all) {
            if (copy.name().equals(name)) {
                return copy;
            }
        }
        throw new BackupException(
                BackupException.Kind.NOT_FOUND,
                address
                        + (name.equals(ListedCopy.MEMORY)
                                ? " is no lost node with keys in memory"
                                : " has no copy of that name")
                        + (all.isEmpty()
                                ? ""
                                : all.stream()
                                        .map(ListedCopy::name)
                                        .collect(
                                                Collectors.joining(
                                                        ", ", "; name one of its copies: ", ""))),
                clusterctl("set-aside list"));
    }

    /// Has the node set the data in its memory aside. {@return that copy}
    public ListedCopy saveMemory() throws IOException {
        if (!SetAsideCopy.isSupported(servers.ask(address, Link::info).fields())) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    address + " runs a server that cannot set data aside",
                    Advice.of(
                            "send it SAVE, copy its dump file, then ",
                            clusterctl("set-aside merge --file FILE")));
        }
        progress.begin("setting the data aside", 0);
        servers.ask(address, link -> link.call("SETASIDE", "SAVE", "lost"));
        long beganNs = System.nanoTime();
        ServerInfo info = servers.ask(address, Link::info);
        while (info.number(SetAsideCopy.IN_PROGRESS) == 1) {
            if (System.nanoTime() - beganNs > SAVE_MAX.toNanos()) {
                throw notSaved("it has not ended in " + SAVE_MAX.toMinutes() + " minutes");
            }
            Parallel.pause(POLL_PERIOD);
            info = servers.ask(address, Link::info);
        }
        if (!info.text(SetAsideCopy.LAST_STATUS).equals("ok")) {
            throw notSaved(info.text(SetAsideCopy.LAST_ERROR));
        }
        // Only a copy of the memory has a number of keys.
        return SetAsideCopy.of(info.fields()).reversed().stream()
                .filter(copy -> copy.keys() >= 0)
                .findFirst()
                .map(copy -> ListedCopy.of(address.toString(), copy))
                .orElseThrow(() -> notSaved("it has restarted, or its set-aside-max-size is 0"));
    }

    private BackupException notSaved(String why) {
        return new BackupException(
                BackupException.Kind.PRECONDITION,
                address + " has not set its data aside: " + why,
                clusterctl("set-aside list", address));
    }

    /// Writes the files of a copy into an empty directory.
    public void fetch(ListedCopy copy, Path directory) throws IOException {
        Progress.Phase phase = progress.begin("fetching", copy.bytes());
        try (Link link = servers.connect(address)) {
            List<?> files = (List<?>) link.call("SETASIDE", "FILES", copy.name());
            for (int i = 0; i < files.size(); i += 2) {
                String name = files.get(i).toString();
                if (!name.matches("[ -~&&[^/\\\\]]+") || name.matches("\\.+")) {
                    throw new BackupException(
                            BackupException.Kind.FAILED,
                            "a file of the copy has a name that cannot be used here",
                            "copy the files from the dir of " + address);
                }
                try (OutputStream out =
                        Channels.newOutputStream(
                                DataFiles.open(
                                        directory.resolve(name), StandardOpenOption.CREATE_NEW))) {
                    copyFile(link, copy, name, out, phase);
                }
            }
        }
    }

    private static void copyFile(
            Link link, ListedCopy copy, String name, OutputStream out, Progress.Phase phase)
            throws IOException {
        long offset = 0;
        byte[] part;
        do {
            part =
                    link.call("SETASIDE", "READ", copy.name(), name, offset)
                            .toString()
                            .getBytes(ISO_8859_1);
            out.write(part);
            offset += part.length;
            phase.addBytes(part.length);
        } while (part.length > 0);
    }

    /// Warns if the cluster has got keys of this copy before.
    public void warnOfEarlierMerge(ListedCopy copy) throws IOException {
        SetAsideCopy.Merge merge = copy.merge();
        if (merge != null && merge.clusterId().equals(ClusterTag.of(servers).id())) {
            progress.note(
                    "warning: "
                            + (merge.whole() ? "this copy" : "a part of this copy")
                            + " was already merged at "
                            + Instant.ofEpochMilli(merge.timeMs()).truncatedTo(ChronoUnit.SECONDS)
                            + "; keys that were deleted since come back");
        }
    }

    /// Tells the node of a merge that has ended, so that `check` no longer advises it. A failure is only a warning.
    public void noteMerge(ListedCopy copy, boolean whole) {
        try {
            String clusterId = ClusterTag.of(servers).id();
            servers.ask(
                    address,
                    link ->
                            link.call(
                                    "SETASIDE",
                                    "MERGED",
                                    copy.name(),
                                    clusterId,
                                    whole ? "ALL" : "SOME"));
        } catch (IOException e) {
            progress.note(
                    "warning: the merge is done, but not recorded. Do not repeat it when it is advised again: "
                            + e.getMessage());
        }
    }

    public void delete(ListedCopy copy) throws IOException {
        servers.ask(address, link -> link.call("SETASIDE", "DELETE", copy.name()));
    }
}
