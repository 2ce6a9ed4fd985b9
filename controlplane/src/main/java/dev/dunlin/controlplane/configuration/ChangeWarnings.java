// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.configuration;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.Declaration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Says what a change of the stored configuration would harm.
///
/// It compares what each node has with what it would have. So a rollback, an `unset` and a `sync` get the warnings of a direct change.
public record ChangeWarnings(
        Map<HostPort, NodeUsage> usage, ClusterConfiguration now, ClusterConfiguration after) {
    private static final String STAYS_CONNECTED =
            "can no longer log in, but its connected clients stay connected";

    private static final Pattern FUNCTION =
            Pattern.compile("(?:register_function\\s*\\(|function_name\\s*=)\\s*['\"](\\w+)['\"]");

    /// {@return the warnings, in the order of the items} One that does not concern all nodes names them.
    public List<Advice> all() {
        var warnings = new ArrayList<Advice>();
        for (ConfigItem item : after.stored().changedSince(now.stored())) {
            var nodesOf = new LinkedHashMap<String, List<HostPort>>();
            List<HostPort> nodes =
                    now.variants(item).stream()
                            .flatMap(variant -> variant.nodes().stream())
                            .sorted()
                            .toList();
            for (HostPort node : nodes) {
                for (String effect : effects(item, node)) {
                    nodesOf.computeIfAbsent(effect, _ -> new ArrayList<>()).add(node);
                }
            }
            String subject = "the " + item + " ";
            nodesOf.forEach((effect, some) ->
                    warnings.add(
                            Advice.of(
                                    ItemText.text(subject + effect),
                                    effect.equals(STAYS_CONNECTED)
                                            ? Advice.of(
                                                    "; end them with ",
                                                    clusterctl("call CLIENT KILL USER NAME"))
                                            : "",
                                    some.size() == nodes.size()
                                            ? ""
                                            : " (on " + ItemText.nodes(some) + ")")));
            ofCluster(item)
                    .forEach(effect -> warnings.add(Advice.of(ItemText.text(subject + effect))));
        }
        return warnings;
    }

    private List<String> ofCluster(ConfigItem item) {
        var effects = new ArrayList<String>();
        Optional<String> stored = after.stored().value(item);
        if (Declaration.of(item).isEmpty()
                && now.stored().isDeleted(item)
                && !after.stored().isDeleted(item)) {
            effects.add("was deleted, and this change brings it back");
        }
        if (item.kind() == ConfigItem.Kind.USER
                && stored.filter(UserRules::lacksPassword).isPresent()) {
            effects.add("has no password, so it can log in only with a certificate");
        }
        if (!now.stored().entries().containsKey(item) && now.variants(item).size() > 1) {
            effects.add(
                    item.kind() == ConfigItem.Kind.SETTING
                            ? "differs between nodes; a rollback gives each node the value that it was started with"
                            : "differs between nodes; a rollback gives all of them the most common variant");
        }
        return effects;
    }

    private List<String> effects(ConfigItem item, HostPort node) {
        Optional<String> old = now.valueOn(node, item);
        Optional<String> value = after.valueOn(node, item);
        if (old.equals(value)) {
            return List.of();
        }
        return switch (item.kind()) {
            case SETTING ->
                    value.isEmpty()
                            ? List.of("gets a value that the node does not show in advance")
                            : ofSetting(item.name(), old.orElse(""), value.get(), node);
            case USER -> {
                if (value.isEmpty()) {
                    yield List.of("is deleted, and its clients are disconnected");
                }
                yield old.isEmpty() ? ofNewUser(value.get()) : ofUser(old.get(), value.get());
            }
            case LIBRARY -> {
                Set<String> lost = functions(old.orElse(""));
                lost.removeAll(functions(value.orElse("")));
                if (value.isEmpty()) {
                    yield List.of("is deleted, so FCALL of its functions fails");
                }
                yield lost.isEmpty()
                        ? List.of()
                        : List.of("loses functions, so FCALL fails for " + String.join(", ", lost));
            }
        };
    }

    private List<String> ofSetting(String name, String old, String value, HostPort node) {
        var settings = new HashMap<String, String>();
        for (String other : List.of("maxmemory", "maxmemory-policy")) {
            after.valueOn(node, new ConfigItem(ConfigItem.Kind.SETTING, other))
                    .ifPresent(text -> settings.put(other, text.toLowerCase(Locale.ROOT)));
        }
        return new SettingEffects(usage.getOrDefault(node, NodeUsage.UNKNOWN), settings)
                .of(name, old, value.toLowerCase(Locale.ROOT)).stream()
                        .map(effect -> "= " + (value.isEmpty() ? "\"\"" : value) + " " + effect)
                        .toList();
    }

    /// A new user that can do nothing is probably a misspelled name.
    private static List<String> ofNewUser(String rules) {
        return UserRules.isOff(rules) || !UserRules.grantsCommands(rules)
                ? List.of("does not exist, so this creates it; check the name")
                : List.of();
    }

    private static List<String> ofUser(String old, String rules) {
        var effects = new ArrayList<String>();
        if (UserRules.isOff(rules) && !UserRules.isOff(old)) {
            effects.add(STAYS_CONNECTED);
        }
        Set<String> passwords = UserRules.passwords(rules);
        if (!passwords.contains("nopass") && !passwords.containsAll(UserRules.passwords(old))) {
            effects.add("loses a password, so clients that use it cannot log in again");
        }
        if (passwords.contains("nopass") && !UserRules.passwords(old).contains("nopass")) {
            effects.add("accepts any password");
        }
        List<String> narrowed = UserRules.narrowed(old, rules);
        if (!narrowed.isEmpty()) {
            effects.add(
                    (UserRules.grantsCommands(rules) ? "loses rights" : "loses all rights")
                            + ", because the new rules replace the old ones: "
                            + String.join(", ", narrowed));
        }
        return effects;
    }

    /// {@return the names of the functions, as far as the code has them as literals}
    private static Set<String> functions(String code) {
        var names = new TreeSet<String>();
        FUNCTION.matcher(code).results().forEach(found -> names.add(found.group(1)));
        return names;
    }
}
