// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.live;

import dev.dunlin.backup.load.scan.SourceScan;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.backup.source.ReadBudget;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A [ShardFollower] for each primary of a source. They are replaced only while none works, so no slot ever has two.
///
/// Thread: the caller's, which waits for those of the followers.
final class ShardFollowers implements Closeable {
    private final Servers source;
    private final ReadBudget budget;
    private final Path scratch;
    private final Progress progress;
    private final Map<ShardFollower, BackupException> failed = new ConcurrentHashMap<>();
    private final Set<String> followedIds = new HashSet<>();
    private List<ShardFollower> followers = List.of();
    private int repeats;
    private String redialWarning = "";

    ShardFollowers(Servers source, ReadBudget budget, Path scratch, Progress progress) {
        this.source = source;
        this.budget = budget;
        this.scratch = scratch;
        this.progress = progress;
    }

    List<ShardFollower> all() {
        return followers;
    }

    /// {@return the result of each follower; empty if the source has failed for one, so that [#renew] is due}
    <T> Optional<List<T>> each(Parallel.Task<ShardFollower, T> task) throws IOException {
        List<Optional<T>> results =
                Parallel.map(
                        followers,
                        SourceScan.SHARDS_AT_ONCE,
                        follower -> {
                            try {
                                return Optional.of(task.run(follower));
                            } catch (BackupException e) {
                                if (!e.mayPass()) {
                                    throw e;
                                }
                                failed.put(follower, e);
                                return Optional.empty();
                            }
                        });
        return failed.isEmpty()
                ? Optional.of(results.stream().map(Optional::orElseThrow).toList())
                : Optional.empty();
    }

    /// Replaces the followers that have failed, and those whose primary or slots have changed. {@return whether there are new ones}
    boolean renew() throws IOException {
        if (!failed.isEmpty()) {
            Parallel.pause(FollowRules.pauseAfter(repeats + 1, cause()));
        }
        boolean renewed = source.withRetries(progress, this::replace);
        if (!renewed) {
            repeats = 0;
        }
        return renewed;
    }

    /// Lets the next [#renew] notice that the source's address leads to another server.
    void redial() throws IOException {
        source.redial(warning -> {
            if (!warning.equals(redialWarning)) {
                redialWarning = warning;
                progress.note(warning);
            }
        });
    }

    private BackupException cause() {
        return failed.values().stream()
                .findAny()
                .orElse(Servers.unsettled("slots have moved, or a primary was replaced"));
    }

    private boolean replace() throws IOException {
        try {
            return replace(source.shards());
        } catch (BackupException e) {
            throw e.kind() == BackupException.Kind.LOST
                    ? new BackupException(
                            BackupException.Kind.UNSETTLED,
                            String.valueOf(e.getMessage()),
                            e.advice())
                    : e;
        }
    }

    private boolean replace(List<Shard> shards) throws IOException {
        List<ShardFollower> gone =
                followers.stream()
                        .filter(each -> failed.containsKey(each) || !shards.contains(each.shard()))
                        .toList();
        List<ShardFollower> next = new ArrayList<>(followers);
        next.removeAll(gone);
        List<Shard> lacking =
                shards.stream()
                        .filter(shard ->
                                next.stream().noneMatch(each -> each.shard().equals(shard)))
                        .toList();
        if (lacking.isEmpty()) {
            return false;
        }
        BackupException cause = cause();
        source.learnMembers();
        followers.stream()
                .filter(ShardFollower::isScanned)
                .forEach(each -> followedIds.add(each.replicationId()));
        next.addAll(open(lacking, gone));
        followers = List.copyOf(next);
        failed.clear();
        close(gone);
        if (!gone.isEmpty()) {
            repeats++;
            lacking.forEach(shard ->
                    progress.note("scanning " + shard.address() + " again: " + cause.getMessage()));
            lacking.stream()
                    .filter(shard -> gone.stream().anyMatch(old -> replaces(shard, old.shard())))
                    .forEach(shard ->
                            progress.note(
                                    "warning: "
                                            + shard.address()
                                            + " has restarted or was replaced; the target gets its data, even if that is older"));
        }
        return true;
    }

    private static boolean replaces(Shard shard, Shard old) {
        return shard.address().equals(old.address()) && !shard.runId().equals(old.runId());
    }

    private List<ShardFollower> open(List<Shard> shards, List<ShardFollower> replaced)
            throws IOException {
        List<ShardFollower> opened = new ArrayList<>();
        try {
            for (Shard shard : shards) {
                opened.add(
                        new ShardFollower(source, budget, shard, followedIds, scratch, progress));
            }
            FollowRules.requireData(keys(replaced), keys(opened));
            return opened;
        } catch (IOException e) {
            close(opened);
            throw e;
        }
    }

    private static Map<Shard, Long> keys(List<ShardFollower> some) {
        Map<Shard, Long> keys = new LinkedHashMap<>();
        some.forEach(follower -> keys.put(follower.shard(), follower.keys()));
        return keys;
    }

    private static void close(Collection<ShardFollower> some) throws IOException {
        try (var all = new Resources()) {
            some.forEach(all::add);
        }
    }

    @Override
    public void close() throws IOException {
        close(followers);
    }
}
