// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.base.config.SharedSettings;
import dev.dunlin.base.config.StoredBusSecret;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.controlplane.configuration.ChangeWarnings;
import dev.dunlin.controlplane.configuration.ClusterConfiguration;
import dev.dunlin.controlplane.configuration.ConfigurationBackup;
import dev.dunlin.controlplane.configuration.ItemText;
import dev.dunlin.controlplane.configuration.MissingValues;
import dev.dunlin.controlplane.configuration.NodeUsage;
import dev.dunlin.controlplane.configuration.UserRules;
import dev.dunlin.controlplane.health.ConfigurationChecks;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ConfigurationCommands;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.workflow.journal.ConfigurationFiles;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.plan.ConfigurationPreconditions;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
        return read(snapshot, newest(snapshot));
    }

    private ClusterConfiguration read(ClusterSnapshot snapshot, StoredConfiguration stored) {
        return new ClusterConfiguration(
                stored,
                changes.configurations(snapshot),
                Set.copyOf(snapshot.answering(ClusterNode::isPrimary)));
    }

    /// {@return the newest version on any member}
    StoredConfiguration newest(ClusterSnapshot snapshot) throws Refused {
        try {
            return preconditions(snapshot).newest();
        } catch (NodeException e) {
            throw ConfigurationPreconditions.refusal(e);
        }
    }

    /// Throws [Refused] if another version was stored since the plan was made. Its step checks this again, but could only fail then.
    void requireCurrent(Plan plan, ClusterSnapshot snapshot) throws Refused {
        StoredConfiguration newest = newest(snapshot);
        String digest = ConfigurationFiles.digest(newest);
        for (Step.StoreConfiguration step : plan.stepsOf(Step.StoreConfiguration.class)) {
            if (!digest.equals(step.previousDigest()) && !digest.equals(step.digest())) {
                throw ConfigurationPreconditions.stale(step.version() - 1, newest.version());
            }
            if (held().isPresent()) {
                requireNotHeld(stored(step).changedSince(newest));
            }
        }
    }

    private StoredConfiguration stored(Step.StoreConfiguration step) throws Refused {
        try {
            return files.read(step.digest());
        } catch (IOException e) {
            throw new Refused(
                    Refused.Code.STALE_PLAN,
                    "the plan's configuration cannot be read: " + e,
                    "make a new plan");
        }
    }

    /// {@return what a running workflow sets for its own duration}
    public Optional<HeldSetting> held() {
        return HeldSetting.of(changes.runner().running());
    }

    private void requireNotHeld(List<ConfigItem> changed) throws Refused {
        Optional<HeldSetting> held = held();
        if (held.isPresent() && changed.contains(HeldSetting.ITEM)) {
            throw held.get().refusal();
        }
    }

    private ClusterConfiguration released(ClusterConfiguration now) {
        return held().map(held -> held.released(now)).orElse(now);
    }

    private ConfigurationPreconditions preconditions(ClusterSnapshot snapshot) {
        return new ConfigurationPreconditions(commands, changes.known().round(), snapshot);
    }

    /// {@return what the nodes have that differs between them, or from the stored values}
    public List<Finding> findings(ClusterSnapshot snapshot) {
        ConfigurationPreconditions asking = preconditions(snapshot);
        var findings = new ArrayList<Finding>();
        StoredConfiguration stored = StoredConfiguration.EMPTY;
        try {
            stored = asking.newest();
        } catch (NodeException e) {
            findings.add(ConfigurationChecks.storedUnread(e.text()));
        }
        ClusterConfiguration now = released(read(snapshot, stored));
        var failures = new TreeMap<HostPort, NodeException>();
        findings.addAll(
                ConfigurationChecks.run(
                        now, stored.version() == 0 ? Map.of() : asking.previews(stored, failures)));
        failures.values().stream()
                .filter(failure -> failure.reason() == NodeException.Reason.DENIED)
                .findFirst()
                .ifPresent(
                        failure -> findings.add(ConfigurationChecks.storedUnread(failure.text())));
        findings.addAll(ConfigurationChecks.unread(snapshot, now.nodes()));
        return findings;
    }

    /// {@return the items for which [#findings] reports drift}
    public Set<ConfigItem> drifting(ClusterSnapshot snapshot, ClusterConfiguration now) {
        return released(now).drifting(previews(preconditions(snapshot), now.stored()));
    }

    private static Map<HostPort, Map<ConfigItem, String>> previews(
            ConfigurationPreconditions asking, StoredConfiguration stored) {
        return stored.version() == 0 ? Map.of() : asking.previews(stored, new TreeMap<>());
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
                    clusterctl("call --primaries FUNCTION LIST WITHCODE"));
        }
    }

    private static Refused noLibrary(String name) {
        return new Refused(
                Refused.Code.NOT_FOUND,
                "there is no function library " + ItemText.text(name),
                clusterctl("function get"));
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
        Map<ConfigItem, String> items = settings(values);
        ClusterSnapshot snapshot = snapshotToChange();
        String secretFile =
                StoredBusSecret.fileName(snapshot.topology().nodes().stream().map(ClusterNode::id));
        return plan(
                snapshot,
                now -> {
                    // A cluster keeps the secret that it has, so the command can be repeated.
                    items.replace(
                            StoredBusSecret.ITEM,
                            StoredBusSecret.fileIn(now.stored()).orElse(secretFile));
                    StoredConfiguration next = now.stored().next(items, List.of());
                    if (items.values().stream().anyMatch(MissingValues::isSuspect)) {
                        requireValues(items, preconditions(snapshot).require(now.stored(), next));
                    }
                    return next;
                });
    }

    private static void requireValues(
            Map<ConfigItem, String> items, Map<HostPort, Map<ConfigItem, String>> previews)
            throws Refused {
        for (var item : items.entrySet()) {
            Optional<String> problem =
                    MissingValues.find(item.getKey(), item.getValue(), previews.values());
            if (problem.isPresent()) {
                throw new Refused(
                        Refused.Code.INVALID,
                        problem.get(),
                        Advice.of(
                                "give it a value; or, to remove a stored one: ",
                                clusterctl("config unset", ItemText.text(item.getKey().name()))));
            }
        }
    }

    private static Map<ConfigItem, String> settings(Map<String, String> values) throws Refused {
        var items = new TreeMap<ConfigItem, String>();
        values.forEach((name, value) ->
                items.put(
                        new ConfigItem(ConfigItem.Kind.SETTING, name.toLowerCase(Locale.ROOT)),
                        value));
        for (ConfigItem item : items.keySet()) {
            if (item.equals(StoredBusSecret.ITEM)) {
                if (!StoredBusSecret.AUTO.equals(items.get(item))) {
                    throw new Refused(
                            Refused.Code.INVALID,
                            "a file with a bus secret of your own belongs into each node's redis.conf",
                            Advice.of(
                                    clusterctl(
                                            "config set", item.name() + "=" + StoredBusSecret.AUTO),
                                    " (to have a secret made)"));
                }
            } else if (!SharedSettings.isStorable(item.name())) {
                throw new Refused(
                        Refused.Code.INVALID,
                        "the "
                                + ItemText.text(item.toString())
                                + " belongs to a single node, holds a secret, or has a newer name",
                        "put it into each node's redis.conf");
            }
        }
        return items;
    }

    /// Same as [#setSettings], for steps that become a part of another plan.
    Plan setSettingsAsPart(Map<String, String> values) throws Refused {
        return asPart(setSettings(values));
    }

    /// Same, and the version also makes or withdraws these declarations.
    Plan setAsPart(Map<String, String> values, Map<Declaration, Boolean> declarations)
            throws Refused {
        return asPart(set(values, declarations));
    }

    public Plan set(Map<String, String> values, Map<Declaration, Boolean> declarations)
            throws Refused {
        Map<ConfigItem, String> items = settings(values);
        return plan(now -> now.stored().next(items, List.of()).declaring(declarations));
    }

    private static Plan asPart(Plan plan) {
        return plan.withSteps(
                plan.stepsOf(Step.StoreConfiguration.class).stream()
                        .<Step>map(Step.StoreConfiguration::followingOthers)
                        .toList());
    }

    /// {@return the step that stores all this once these blank nodes have joined the first of them; empty if that one has it stored}
    Optional<Step> setAtCreation(
            List<HostPort> nodes,
            Map<String, String> values,
            Map<Declaration, Boolean> declarations)
            throws Refused, NodeException {
        StoredConfiguration stored = commands.stored(nodes.getFirst());
        Map<ConfigItem, String> items = settings(values);
        items.entrySet().removeAll(stored.values().entrySet());
        StoredConfiguration next = stored.next(items, List.of()).declaring(declarations);
        if (next.changedSince(stored).isEmpty()) {
            return Optional.empty();
        }
        var previews = new TreeMap<HostPort, Map<ConfigItem, String>>();
        for (HostPort node : nodes) {
            previews.put(node, commands.check(node, next));
        }
        requireValues(items, previews);
        var now =
                new ClusterConfiguration(
                        stored, changes.known().configurations(nodes), Set.copyOf(nodes));
        return Optional.of(step(now, now.with(next, previews)).followingOthers());
    }

    /// See [UserRules#combine]. A deleted user does not get its passwords back from a node that still has it.
    public Plan setUser(String name, List<String> rules) throws Refused {
        var user = new ConfigItem(ConfigItem.Kind.USER, name);
        if (Declaration.of(user).isPresent()) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "the name " + name + " is reserved",
                    "choose another name");
        }
        return plan(now ->
                now.stored()
                        .next(
                                Map.of(
                                        user,
                                        UserRules.combine(
                                                UserRules.isComplete(rules)
                                                                || (now.stored().isDeleted(user)
                                                                        && !rules.isEmpty())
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
                    clusterctl("function --help"));
        }
        return plan(now ->
                now.stored()
                        .next(
                                Map.of(
                                        new ConfigItem(ConfigItem.Kind.LIBRARY, name.group(1)),
                                        code),
                                List.of()));
    }

    /// Plans to store the items of a backup; see [ConfigurationBackup#restore].
    public Plan restore(String content, List<String> except) throws Refused {
        Set<String> reserved;
        try {
            reserved = commands.logins(changes.snapshot().answering(_ -> true));
        } catch (NodeException e) {
            throw new Refused(
                    Refused.Code.UNREACHABLE, "no answer from " + e.text(), clusterctl("check"));
        }
        var warnings = new ArrayList<Advice>();
        Plan plan =
                plan(now -> {
                    var restore =
                            ConfigurationBackup.restore(
                                    StoredConfiguration.parse(content), now, except, reserved);
                    restore.warnings().forEach(warning -> warnings.add(Advice.of(warning)));
                    return now.stored().next(restore.set(), List.of());
                });
        return changes.keep(plan.withWarnings(warnings));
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

    /// Plans to remove stored items. A user is deleted even if it is not stored.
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
                if (now.stored().value(item).isEmpty()
                        && !(kind == ConfigItem.Kind.USER && now.exists(item))) {
                    throw new Refused(
                            Refused.Code.NOT_FOUND,
                            "the " + ItemText.text(item.toString()) + " is not stored",
                            switch (kind) {
                                case SETTING -> clusterctl("config get");
                                case USER -> clusterctl("user get");
                                case LIBRARY -> clusterctl("call --primaries FUNCTION DELETE NAME");
                            });
                }
            }
            return now.stored().next(Map.of(), items);
        });
    }

    /// Plans to set every stored item again on every node.
    public Plan sync() throws Refused {
        return plan(now -> now.stored().next(now.stored().values(), now.stored().deletedUsers()));
    }

    /// Plans to give the items of these kinds the values of an earlier version.
    ///
    /// @param version null for the version before their latest change
    public Plan rollBack(Set<ConfigItem.Kind> kinds, @Nullable Long version) throws Refused {
        ClusterSnapshot snapshot = snapshotToChange();
        ConfigurationPreconditions asking = preconditions(snapshot);
        return plan(
                snapshot,
                now -> {
                    var rollback =
                            new ConfigurationRollback(
                                    files,
                                    started().stream().map(Version::step).toList(),
                                    now.stored(),
                                    kinds,
                                    version);
                    StoredConfiguration own = rollback.withOwnValues();
                    var previews = asking.previews(own, new TreeMap<>());
                    ClusterConfiguration after = now.with(own, previews);
                    boolean allAnswer = asking.away(previews.keySet()).isEmpty();
                    return rollback.next((item, value) -> allAnswer && after.allHave(item, value));
                });
    }

    private ClusterSnapshot snapshotToChange() throws Refused {
        changes.runner().requireRoomFor(Plan.Kind.CHANGE_CONFIGURATION);
        return changes.changeable();
    }

    private Plan plan(Edit edit) throws Refused {
        return plan(snapshotToChange(), edit);
    }

    private Plan plan(ClusterSnapshot snapshot, Edit edit) throws Refused {
        ConfigurationPreconditions preconditions = preconditions(snapshot);
        preconditions.requireAllCanStore();
        ClusterConfiguration now = read(snapshot);
        StoredConfiguration next;
        try {
            next = edit.next(now);
        } catch (IllegalArgumentException e) {
            throw new Refused(
                    Refused.Code.INVALID,
                    String.valueOf(e.getMessage()),
                    Advice.of(clusterctl("user --help"), " (or config, function)"));
        }
        requireNotHeld(next.changedSince(now.stored()));
        List<HostPort> outdated =
                snapshot.answering(node ->
                        Info.configurationVersion(snapshot.infoOf(node)) != now.stored().version());
        var steps = new ArrayList<Step>();
        var warnings = new ArrayList<Advice>();
        if (!next.changedSince(now.stored()).isEmpty() || !outdated.isEmpty()) {
            var previews = preconditions.require(now.stored(), next);
            ClusterConfiguration after = now.with(next, previews);
            steps.add(step(now, after));
            warnings.addAll(new ChangeWarnings(usage(snapshot), now, after).all());
            List<String> away =
                    preconditions.away(previews.keySet()).stream().map(ClusterNode::name).toList();
            if (!away.isEmpty()) {
                warnings.add(
                        Advice.of(
                                "no answer from "
                                        + ItemText.nodes(away)
                                        + "; a node that returns fetches this version before it serves"));
            }
        }
        return changes.keep(
                Plan.of(
                                Plan.Kind.CHANGE_CONFIGURATION,
                                snapshot.topology().fingerprint(),
                                steps,
                                List.of(),
                                warnings,
                                0)
                        .about(ItemText.text(ConfigItem.text(changedItems(now.stored(), next)))));
    }

    private static List<ConfigItem> changedItems(
            StoredConfiguration before, StoredConfiguration next) {
        return next.changedSince(before).stream()
                .filter(item -> Declaration.of(item).isEmpty())
                .toList();
    }

    private static Map<HostPort, NodeUsage> usage(ClusterSnapshot snapshot) {
        var usage = new TreeMap<HostPort, NodeUsage>();
        for (ClusterNode node : snapshot.topology().nodes()) {
            Map<String, String> info = snapshot.infoOf(node);
            if (node.address() != null) {
                usage.put(
                        node.address(),
                        new NodeUsage(
                                NodeMemory.of(info).usedBytes(),
                                Info.number(info, "connected_clients", 0),
                                Info.number(info, "connected_slaves", 0),
                                !node.slots().isEmpty()));
            }
        }
        return usage;
    }

    private Step.StoreConfiguration step(ClusterConfiguration now, ClusterConfiguration after)
            throws Refused {
        StoredConfiguration next = after.stored();
        try {
            files.prune(
                    started().stream()
                            .map(Version::step)
                            .flatMap(step ->
                                    Stream.concat(
                                            Stream.of(step.digest(), step.previousDigest()),
                                            Stream.ofNullable(step.unstoredDigest())))
                            .collect(Collectors.toSet()));
            return new Step.StoreConfiguration(
                    next.version(),
                    files.keep(next),
                    files.keep(now.stored()),
                    files.keep(now.unstored(next)),
                    changedItems(now.stored(), next).stream()
                            .map(ConfigItem::kind)
                            .distinct()
                            .toList(),
                    ItemText.changes(now, after),
                    false);
        } catch (IOException e) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "the history cannot be written: " + e,
                    "df -h (is the disk full?)");
        }
    }
}
