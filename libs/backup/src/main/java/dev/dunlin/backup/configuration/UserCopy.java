// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.configuration;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.config.BackupItems;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.StoredConfiguration;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Gives a standby the ACL users and the stored function libraries of its source, as its own stored configuration.
///
/// The standby keeps `default`, the users that its own files declare, and those that its replicas and the follower log in as.
///
/// Thread: the caller's.
public final class UserCopy {
    /// A connection of a follower that applies writes, or of one that only polls while it waits.
    private static final Pattern FOLLOWER =
            Pattern.compile(" cmd=(standby\\|apply|changefeed\\|state) user=(\\S+)");

    private UserCopy() {}

    /// The users and stored libraries of a cluster.
    ///
    /// @param live by primary, the users that it has now
    record Items(StoredConfiguration stored, List<Map<ConfigItem, String>> live) {}

    /// {@return what has changed on the standby}
    public static List<ConfigItem> run(
            Servers source,
            List<HostPort> sourcePrimaries,
            Servers standby,
            List<HostPort> standbyPrimaries)
            throws IOException {
        return copy(source, sourcePrimaries, standby, standbyPrimaries, _ -> false);
    }

    /// The same for a command that may log in as another user than the followers do. Their users stay as they are.
    public static void runBesideFollowers(
            Servers source,
            List<HostPort> sourcePrimaries,
            Servers standby,
            List<HostPort> standbyPrimaries)
            throws IOException {
        List<String> clients = new ArrayList<>();
        for (HostPort primary : standbyPrimaries) {
            if (standby.ask(primary, link -> link.attempt("CLIENT", "LIST"))
                    instanceof String list) {
                clients.addAll(list.lines().toList());
            }
        }
        var _ = copy(source, sourcePrimaries, standby, standbyPrimaries, usersOfFollowers(clients));
    }

    /// {@return which users a follower may log in as} That is any user, unless the working follower is found. Pure.
    ///
    /// @param clients lines of CLIENT LIST
    static Predicate<String> usersOfFollowers(List<String> clients) {
        List<MatchResult> followers =
                clients.stream().flatMap(line -> FOLLOWER.matcher(line).results()).toList();
        boolean found =
                followers.stream().anyMatch(client -> client.group(1).equals("standby|apply"));
        return user ->
                !found || followers.stream().anyMatch(client -> client.group(2).equals(user));
    }

    /// @param spared the users that stay as they are, if the standby has them
    private static List<ConfigItem> copy(
            Servers source,
            List<HostPort> sourcePrimaries,
            Servers standby,
            List<HostPort> standbyPrimaries,
            Predicate<String> spared)
            throws IOException {
        Items wanted = read(source, sourcePrimaries);
        Items present = read(standby, standbyPrimaries);
        Set<String> kept = new HashSet<>(List.of("default", standby.user()));
        present.stored().values().keySet().stream()
                .filter(item -> item.kind() == ConfigItem.Kind.USER)
                .map(ConfigItem::name)
                .filter(spared)
                .forEach(kept::add);
        if (standby.ask(
                                standbyPrimaries.getFirst(),
                                link -> link.attempt("CONFIG", "GET", "masteruser"))
                        instanceof List<?> pair
                && pair.size() == 2) {
            kept.add(pair.getLast().toString());
        }
        StoredConfiguration next = mirror(wanted, present, kept);
        if (next.equals(present.stored())) {
            return List.of();
        }
        // In the order of the control plane, so that the first node decides between two changes.
        for (HostPort node : standby.members().stream().sorted().toList()) {
            standby.ask(node, link -> link.call("STOREDCONFIG", "APPLY", next.text()));
        }
        return next.changedSince(present.stored());
    }

    private static Items read(Servers servers, List<HostPort> primaries) throws IOException {
        StoredConfiguration newest = StoredConfiguration.EMPTY;
        List<Map<ConfigItem, String>> live = new ArrayList<>();
        for (HostPort primary : primaries) {
            Object text = servers.ask(primary, link -> link.call("STOREDCONFIG", "GET"));
            try {
                StoredConfiguration stored = StoredConfiguration.parse(text.toString());
                newest = stored.version() > newest.version() ? stored : newest;
            } catch (IllegalArgumentException e) {
                throw new BackupException(
                        BackupException.Kind.FAILED,
                        "the stored configuration of "
                                + primary
                                + " cannot be read: "
                                + e.getMessage(),
                        "use the clusterctl of the nodes' release");
            }
            live.add(
                    ServerConfiguration.users(
                            (List<?>) servers.ask(primary, link -> link.call("ACL", "LIST"))));
        }
        return new Items(newest, live);
    }

    /// {@return the standby's next stored configuration; its present one if nothing differs} Pure.
    static StoredConfiguration mirror(Items source, Items standby, Set<String> keptUsers) {
        StoredConfiguration present = standby.stored();
        Predicate<ConfigItem> copied =
                item ->
                        item.kind() == ConfigItem.Kind.LIBRARY
                                || (item.kind() == ConfigItem.Kind.USER
                                        && !keptUsers.contains(item.name())
                                        && (present.entries().containsKey(item)
                                                || standby.live().stream()
                                                        .noneMatch(
                                                                users -> users.containsKey(item))));
        Map<ConfigItem, String> wanted =
                new TreeMap<>(BackupItems.of(source.stored(), source.live(), _ -> {}).values());
        // A user on which the primaries of the source disagree stays as it is.
        List<ConfigItem> removed =
                present.values().keySet().stream()
                        .filter(copied)
                        .filter(item ->
                                !wanted.containsKey(item)
                                        && source.live().stream()
                                                .noneMatch(users -> users.containsKey(item)))
                        .toList();
        wanted.entrySet()
                .removeIf(item ->
                        !copied.test(item.getKey())
                                || present.value(item.getKey())
                                        .equals(Optional.of(item.getValue())));
        return wanted.isEmpty() && removed.isEmpty() ? present : present.next(wanted, removed);
    }
}
