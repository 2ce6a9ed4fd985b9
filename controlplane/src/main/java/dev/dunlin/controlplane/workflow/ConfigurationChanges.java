// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.clusterbus.model.ConfigItem;
import dev.dunlin.clusterbus.model.StoredConfiguration;
import dev.dunlin.controlplane.configuration.ClusterConfiguration;
import dev.dunlin.controlplane.configuration.ItemText;
import dev.dunlin.controlplane.configuration.SharedSettings;
import dev.dunlin.controlplane.configuration.UserRules;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ConfigurationCommands;
import dev.dunlin.controlplane.nodeclient.Info;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.topology.ClusterNode;
import dev.dunlin.controlplane.topology.HostPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the stored configuration and its history, and plans changes of it (ADR 38). Names and values have one character for each byte.
///
/// Thread: any; calls ask the nodes and block.
public final class ConfigurationChanges {
    /// How many changes the history keeps.
    private static final int HISTORY_MAX = 100;

    private static final ConfigItem APPEND_ONLY =
            new ConfigItem(ConfigItem.Kind.SETTING, "appendonly");
    private static final Pattern LIBRARY_NAME = Pattern.compile("#![^\\n]*?[ \\t]name=(\\S+)");

    /// A change that was started.
    public record Version(Step.StoreConfiguration step, Workflow.Status workflow) {}

    /// Makes the next version. It may throw `IllegalArgumentException` with the reason for a refusal.
    @FunctionalInterface
    private interface Edit {
        StoredConfiguration next(ClusterConfiguration now) throws Refused;
    }

    private final Changes changes;
    private final ConfigurationCommands commands;
    private final ConfigurationFiles files;

    public ConfigurationChanges(Changes changes) {
        this.changes = changes;
        this.commands = new ConfigurationCommands(changes.client());
        this.files = changes.runner().store().configurations();
    }

    /// {@return what is stored, and what the members that answer have now}
    public ClusterConfiguration read(ClusterSnapshot snapshot) throws Refused {
        return new ClusterConfiguration(
                newest(snapshot),
                changes.configurations(snapshot),
                Set.copyOf(snapshot.answering(ClusterNode::isPrimary)));
    }

    /// {@return the newest version on any member}
    StoredConfiguration newest(ClusterSnapshot snapshot) throws Refused {
        Optional<ClusterNode> node =
                snapshot.topology().nodes().stream()
                        .filter(each -> Info.configurationVersion(snapshot.infoOf(each)) > 0)
                        .max(
                                Comparator.comparingLong(
                                        each -> Info.configurationVersion(snapshot.infoOf(each))));
        try {
            return node.isEmpty()
                    ? StoredConfiguration.EMPTY
                    : commands.stored(Objects.requireNonNull(node.get().address()));
        } catch (NodeException e) {
            throw refusal(e);
        }
    }

    /// {@return the code of a library}
    public String library(String name) throws Refused {
        try {
            return read(changes.snapshot())
                    .value(new ConfigItem(ConfigItem.Kind.LIBRARY, name))
                    .orElseThrow(() -> noLibrary(name));
        } catch (IllegalArgumentException e) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    String.valueOf(e.getMessage()),
                    "clusterctl call --primaries FUNCTION LIST WITHCODE");
        }
    }

    private static Refused noLibrary(String name) {
        return new Refused(
                Refused.Code.NOT_FOUND,
                "there is no function library " + ItemText.text(name),
                "clusterctl function get");
    }

    /// {@return the changes of items of these kinds that have succeeded, newest first}
    public List<Version> history(Set<ConfigItem.Kind> kinds) {
        return started().stream()
                .filter(version ->
                        version.workflow().state() == Workflow.State.SUCCEEDED
                                && !Collections.disjoint(version.step().kinds(), kinds))
                .toList();
    }

    private List<Version> started() {
        return changes.runner().list(Integer.MAX_VALUE).stream()
                .flatMap(workflow ->
                        workflow.plan().stepsOf(Step.StoreConfiguration.class).stream()
                                .map(step -> new Version(step, workflow)))
                .limit(HISTORY_MAX)
                .toList();
    }

    public Plan setSettings(Map<String, String> values) throws Refused {
        var items = new TreeMap<ConfigItem, String>();
        values.forEach((name, value) ->
                items.put(
                        new ConfigItem(ConfigItem.Kind.SETTING, name.toLowerCase(Locale.ROOT)),
                        value));
        for (ConfigItem item : items.keySet()) {
            if (!SharedSettings.isStorable(item.name())) {
                throw new Refused(
                        Refused.Code.INVALID,
                        "the "
                                + ItemText.text(item.toString())
                                + " belongs to a single node, holds a secret, or has a newer name",
                        "put it into each node's redis.conf");
            }
        }
        return plan(now -> now.stored().next(items, List.of()));
    }

    /// See [UserRules#combine].
    public Plan setUser(String name, List<String> rules) throws Refused {
        var user = new ConfigItem(ConfigItem.Kind.USER, name);
        return plan(now ->
                now.stored()
                        .next(
                                Map.of(
                                        user,
                                        UserRules.combine(
                                                UserRules.isComplete(rules)
                                                        ? ""
                                                        : now.value(user).orElse(""),
                                                rules)),
                                List.of()));
    }

    public Plan setLibrary(String code) throws Refused {
        var name = LIBRARY_NAME.matcher(code);
        if (!name.lookingAt()) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "the first line of a function library must be like: #!lua name=mylib",
                    "clusterctl function --help");
        }
        return plan(now ->
                now.stored()
                        .next(
                                Map.of(
                                        new ConfigItem(ConfigItem.Kind.LIBRARY, name.group(1)),
                                        code),
                                List.of()));
    }

    /// Plans to store a library as the primaries have it.
    public Plan adoptLibrary(String name) throws Refused {
        var library = new ConfigItem(ConfigItem.Kind.LIBRARY, name);
        return plan(now ->
                now.stored()
                        .next(
                                Map.of(
                                        library,
                                        now.value(library).orElseThrow(() -> noLibrary(name))),
                                List.of()));
    }

    public Plan remove(ConfigItem.Kind kind, List<String> names) throws Refused {
        List<ConfigItem> items =
                names.stream()
                        .map(name ->
                                new ConfigItem(
                                        kind,
                                        kind == ConfigItem.Kind.SETTING
                                                ? name.toLowerCase(Locale.ROOT)
                                                : name))
                        .toList();
        return plan(now -> {
            for (ConfigItem item : items) {
                if (now.stored().value(item).isEmpty()) {
                    throw new Refused(
                            Refused.Code.NOT_FOUND,
                            "the " + ItemText.text(item.toString()) + " is not stored",
                            switch (kind) {
                                case SETTING -> "clusterctl config get";
                                case USER ->
                                        "clusterctl call ACL DELUSER NAME (and remove it from the nodes' own files)";
                                case LIBRARY -> "clusterctl call --primaries FUNCTION DELETE NAME";
                            });
                }
            }
            return now.stored().next(Map.of(), items);
        });
    }

    /// Plans to set every stored item again on every node.
    public Plan sync() throws Refused {
        return plan(now -> now.stored().next(now.stored().values(), List.of()));
    }

    /// Plans to give the items of these kinds the values of an earlier version.
    ///
    /// @param version null for the version before their latest change
    public Plan rollBack(Set<ConfigItem.Kind> kinds, @Nullable Long version) throws Refused {
        StoredConfiguration earlier = earlier(kinds, version);
        return plan(now -> {
            StoredConfiguration reverted = now.stored().revertedTo(earlier);
            var set = new TreeMap<>(reverted.setSince(now.stored()));
            set.keySet().removeIf(item -> !kinds.contains(item.kind()));
            return now.stored()
                    .next(
                            set,
                            reverted.removedSince(now.stored()).stream()
                                    .filter(item -> kinds.contains(item.kind()))
                                    .toList());
        });
    }

    private StoredConfiguration earlier(Set<ConfigItem.Kind> kinds, @Nullable Long version)
            throws Refused {
        if (version != null && version == 0) {
            return StoredConfiguration.EMPTY;
        }
        for (Version known :
                history(version == null ? kinds : EnumSet.allOf(ConfigItem.Kind.class))) {
            Step.StoreConfiguration step = known.step();
            if (version == null || version == step.version() || version == step.version() - 1) {
                try {
                    return files.read(
                            version != null && version == step.version()
                                    ? step.digest()
                                    : step.previousDigest());
                } catch (IOException e) {
                    throw new Refused(
                            Refused.Code.PRECONDITION,
                            "that version cannot be read: " + e,
                            "clusterctl config history");
                }
            }
        }
        throw new Refused(
                Refused.Code.NOT_FOUND,
                "the history of this control plane has no "
                        + (version == null ? "such change" : "version " + version),
                "clusterctl config history --all");
    }

    private Plan plan(Edit edit) throws Refused {
        ClusterSnapshot snapshot = changes.settled();
        List<HostPort> nodes = requireAllCanStore(snapshot);
        ClusterConfiguration now = read(snapshot);
        StoredConfiguration next;
        try {
            next = edit.next(now);
        } catch (IllegalArgumentException e) {
            throw new Refused(
                    Refused.Code.INVALID,
                    String.valueOf(e.getMessage()),
                    "clusterctl user --help (or config, function)");
        }
        Map<ConfigItem, String> set = next.setSince(now.stored());
        List<ConfigItem.Kind> kinds =
                Stream.concat(set.keySet().stream(), next.removedSince(now.stored()).stream())
                        .map(ConfigItem::kind)
                        .distinct()
                        .toList();
        boolean allHaveIt =
                snapshot.topology().nodes().stream()
                        .allMatch(node ->
                                Info.configurationVersion(snapshot.infoOf(node))
                                        == now.stored().version());
        var steps = new ArrayList<Step>();
        if (!kinds.isEmpty() || !allHaveIt) {
            requireAccepted(snapshot, nodes, next);
            steps.add(step(now.stored(), next, kinds));
        }
        List<String> warnings =
                set.entrySet().stream()
                        .filter(item ->
                                item.getKey().kind() == ConfigItem.Kind.USER
                                        && UserRules.lacksPassword(item.getValue()))
                        .map(item ->
                                "the "
                                        + ItemText.text(item.getKey().toString())
                                        + " has no password, so it can log in only with a certificate")
                        .toList();
        return changes.keep(
                Plan.of(
                        Plan.Kind.CHANGE_CONFIGURATION,
                        snapshot.topology().fingerprint(),
                        steps,
                        List.of(),
                        warnings,
                        0));
    }

    private static List<HostPort> requireAllCanStore(ClusterSnapshot snapshot) throws Refused {
        for (ClusterNode node : snapshot.topology().nodes()) {
            if (snapshot.answerOf(node).isEmpty()) {
                throw new Refused(
                        Refused.Code.PRECONDITION,
                        node.name()
                                + " does not answer, and could later be elected without this change",
                        "start it again, or clusterctl remove-node " + node.name());
            }
            if (Info.configurationVersion(snapshot.infoOf(node)) < 0) {
                throw new Refused(
                        Refused.Code.PRECONDITION,
                        node.name()
                                + " is a redis-server or an older Dunlin, which cannot store the configuration",
                        "upgrade that node, or use clusterctl call");
            }
        }
        return snapshot.answering(_ -> true);
    }

    private void requireAccepted(
            ClusterSnapshot snapshot, List<HostPort> nodes, StoredConfiguration next)
            throws Refused {
        if (next.text().length() > StoredConfiguration.BYTES_MAX) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "the stored configuration would be larger than "
                            + (StoredConfiguration.BYTES_MAX >> 20)
                            + " MiB",
                    "clusterctl call --primaries --stdin FUNCTION LOAD REPLACE <FILE (for a large library)");
        }
        if (ShardDurability.anyHasRecord(snapshot)
                && next.value(APPEND_ONLY).filter("no"::equalsIgnoreCase).isPresent()) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "lossless mode needs appendonly yes",
                    "clusterctl durability async");
        }
        for (Optional<NodeException> failure :
                changes.known().round().ask(nodes, node -> check(node, next)).values()) {
            if (failure.isPresent()) {
                throw refusal(failure.get());
            }
        }
    }

    private Optional<NodeException> check(HostPort node, StoredConfiguration next) {
        try {
            commands.check(node, next);
            return Optional.empty();
        } catch (NodeException e) {
            return Optional.of(e);
        }
    }

    private static Refused refusal(NodeException e) {
        if (e.reason() == NodeException.Reason.DENIED) {
            return Changes.denied(e);
        }
        return e.isTransient()
                ? new Refused(
                        Refused.Code.UNREACHABLE, "no answer from " + e.text(), "clusterctl check")
                : new Refused(
                        Refused.Code.INVALID,
                        "refused by " + e.text().replaceFirst(": ERR ", ": "),
                        "correct it and run the command again");
    }

    private Step step(
            StoredConfiguration before, StoredConfiguration next, List<ConfigItem.Kind> kinds)
            throws Refused {
        try {
            files.prune(
                    started().stream()
                            .flatMap(version ->
                                    Stream.of(
                                            version.step().digest(),
                                            version.step().previousDigest()))
                            .collect(Collectors.toSet()));
            return new Step.StoreConfiguration(
                    next.version(),
                    files.keep(next),
                    files.keep(before),
                    kinds,
                    ItemText.changes(before, next));
        } catch (IOException e) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "the history cannot be written: " + e,
                    "df -h (is the disk full?)");
        }
    }
}
