// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.base.config.StoredBusSecret;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.controlplane.workflow.journal.ConfigurationFiles;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Finds the values that a rollback restores. It goes back from the present version one change at a time, so it cannot skip a change that
/// this control plane does not know.
///
/// Thread: the caller's; it reads files.
final class ConfigurationRollback {
    private final ConfigurationFiles files;
    private final List<Step.StoreConfiguration> history;
    private final Set<ConfigItem.Kind> kinds;
    private final StoredConfiguration present;
    private StoredConfiguration earlier;

    /// What the nodes had of items before they were first stored, where that was recorded. Empty for a user or a library that did not exist.
    private final Map<ConfigItem, Optional<String>> unstored = new TreeMap<>();

    /// @param history every change that was started, because one that has failed may have reached the nodes too
    /// @param version null for the version before the latest change of these kinds
    ConfigurationRollback(
            ConfigurationFiles files,
            List<Step.StoreConfiguration> history,
            StoredConfiguration present,
            Set<ConfigItem.Kind> kinds,
            @Nullable Long version)
            throws Refused {
        this.files = files;
        this.history = history;
        this.kinds = kinds;
        this.present = present;
        this.earlier = present;
        boolean found = false;
        try {
            while (earlier.version() > 0
                    && (version == null ? !found : earlier.version() > version)) {
                found = !Collections.disjoint(undoOne(), kinds);
            }
        } catch (IOException e) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "that version cannot be read: " + e,
                    clusterctl("config history"));
        }
        if (version == null ? !found : earlier.version() != version) {
            throw notInHistory(version == null ? "such change" : "version " + version);
        }
    }

    private static Refused notInHistory(String what) {
        return new Refused(
                Refused.Code.NOT_FOUND,
                "the history of this control plane has no " + what,
                Advice.of(clusterctl("config history --all"), " (or set the values again)"));
    }

    /// {@return the kinds of the items that the change has touched}
    private List<ConfigItem.Kind> undoOne() throws IOException, Refused {
        String digest = ConfigurationFiles.digest(earlier);
        for (Step.StoreConfiguration step : history) {
            if (step.digest().equals(digest)) {
                StoredConfiguration before = files.read(step.previousDigest());
                noteUnstored(step, before);
                earlier = before;
                return step.kinds();
            }
        }
        // A change that a node has refused was taken back with the next version.
        for (Step.StoreConfiguration step : history) {
            if (step.version() + 1 == earlier.version()) {
                StoredConfiguration before = files.read(step.previousDigest());
                if (files.read(step.digest()).revertedTo(before).equals(earlier)) {
                    earlier = before;
                    return List.of();
                }
            }
        }
        throw notInHistory(
                "version "
                        + earlier.version()
                        + ", so a rollback could take back changes that it does not know; that version is too old, or was made with --seed or by another control plane");
    }

    private void noteUnstored(Step.StoreConfiguration step, StoredConfiguration before)
            throws IOException {
        String digest = step.unstoredDigest();
        StoredConfiguration live = digest == null ? StoredConfiguration.EMPTY : files.read(digest);
        for (ConfigItem item : earlier.without(before.entries().keySet()).entries().keySet()) {
            Optional<String> value = live.value(item);
            if (value.isPresent() || (digest != null && item.kind() != ConfigItem.Kind.SETTING)) {
                unstored.put(item, value);
            } else {
                unstored.remove(item);
            }
        }
    }

    /// {@return the next version, if every item that was not stored then were left to each node's own files}
    StoredConfiguration withOwnValues() {
        return next((_, _) -> true);
    }

    /// {@return the next version} An item that was not stored then is stored with the value that it had, unless `isOwn`.
    ///
    /// @param isOwn whether the own files of all nodes give an item this value, or lack it
    StoredConfiguration next(BiPredicate<ConfigItem, Optional<String>> isOwn) {
        var set = new TreeMap<ConfigItem, String>();
        var deleted = new ArrayList<ConfigItem>();
        var released = new ArrayList<ConfigItem>();
        var items = new TreeSet<>(present.entries().keySet());
        items.addAll(earlier.entries().keySet());
        items.addAll(unstored.keySet());
        // No rollback opens the cluster bus as a side effect.
        items.remove(StoredBusSecret.ITEM);
        items.removeIf(item -> !kinds.contains(item.kind()) || Declaration.of(item).isPresent());
        for (ConfigItem item : items) {
            Optional<String> value;
            if (earlier.entries().containsKey(item)) {
                value = earlier.value(item);
            } else {
                value = unstored.getOrDefault(item, Optional.empty());
                // A deleted user returns only if it is known to have existed.
                if ((value.isPresent() || !present.isDeleted(item))
                        && (!unstored.containsKey(item) || isOwn.test(item, value))) {
                    released.add(item);
                    continue;
                }
            }
            if (value.isPresent() && !value.equals(present.value(item))) {
                set.put(item, value.get());
            } else if (value.isEmpty() && !present.isDeleted(item)) {
                deleted.add(item);
            }
        }
        return present.next(set, deleted).without(released);
    }
}
