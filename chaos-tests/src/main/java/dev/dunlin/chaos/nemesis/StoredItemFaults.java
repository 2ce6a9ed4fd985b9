// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static dev.dunlin.chaos.nemesis.ClusterctlCommand.CALL;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.CONFIG_ROLLBACK;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.CONFIG_SET;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.CONFIG_SYNC;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.CONFIG_UNSET;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.FUNCTION_DELETE;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.FUNCTION_ROLLBACK;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.FUNCTION_SET;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.FUNCTION_STORE;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.USER_DELETE;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.USER_ROLLBACK;
import static dev.dunlin.chaos.nemesis.ClusterctlCommand.USER_SET;

import dev.dunlin.chaos.checker.Item;
import dev.dunlin.chaos.checker.NodeContent;
import dev.dunlin.chaos.nemesis.Clusterctl.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Changes of settings, users and libraries. They do not wait for a calm moment, so nodes are often away.
///
/// A series of commands ends at the first that does not succeed, because what a rollback restores is unknown after that.
final class StoredItemFaults {
    /// Settings that no workload depends on, and their default.
    private static final List<String> SETTINGS = List.of("slowlog-max-len", "acllog-max-len");

    private static final String SETTING_DEFAULT = "128";

    /// There are few, so that deleted users are created again.
    private static final List<String> USERS = List.of("anna", "ben", "cleo");

    /// A command, and the value that the item has after it.
    private record Step(ClusterctlCommand command, String value, List<String> arguments) {
        Step(ClusterctlCommand command, String value, String... arguments) {
            this(command, value, List.of(arguments));
        }
    }

    private StoredItemFaults() {}

    static Fault config(FaultContext context) {
        String name = context.pick(SETTINGS);
        String own = context.cluster.settings().directives().getOrDefault(name, SETTING_DEFAULT);
        String first = Integer.toString(context.random.nextInt(1000, 2000));
        String second = Integer.toString(context.random.nextInt(2000, 3000));
        var set = new Step(CONFIG_SET, first, name + "=" + first);
        var change = new Step(CONFIG_SET, second, name + "=" + second);
        var unset = new Step(CONFIG_UNSET, own, name);
        return oneOf(
                context,
                new Item(Item.Kind.SETTING, name),
                List.of(
                        List.of(set, change, new Step(CONFIG_ROLLBACK, first)),
                        List.of(set, new Step(CONFIG_SYNC, first), unset),
                        List.of(set, unset, new Step(CONFIG_ROLLBACK, first))));
    }

    static Fault user(FaultContext context) {
        String name = context.pick(USERS);
        Step set = setUser(context, name, Item.PASSWORDS.getFirst());
        Step change = setUser(context, name, Item.PASSWORDS.getLast());
        var delete = new Step(USER_DELETE, NodeContent.ABSENT, name);
        var rollBack = new Step(USER_ROLLBACK, set.value());
        return oneOf(
                context,
                new Item(Item.Kind.LOGIN, name),
                List.of(
                        List.of(set, delete),
                        List.of(set, change, delete),
                        List.of(set, change, rollBack),
                        List.of(set, delete, rollBack)));
    }

    private static Step setUser(FaultContext context, String name, String password) {
        String file = context.admin.operator.clusterctl.write(password, password + "\n");
        return new Step(USER_SET, password, name, "on ~* +@read", "--new-password-file", file);
    }

    static Fault function(FaultContext context) {
        String name = newLibraryName();
        Step set = setLibrary(context, name, 1);
        Step change = setLibrary(context, name, 2);
        var rollBack = new Step(FUNCTION_ROLLBACK, set.value());
        var load = new Step(CALL, set.value(), "--primaries", "FUNCTION", "LOAD", set.value());
        List<List<Step>> series = new ArrayList<>();
        series.add(List.of(set, change, rollBack));
        series.add(List.of(set, change, new Step(FUNCTION_DELETE, NodeContent.ABSENT, name)));
        series.add(List.of(load, new Step(FUNCTION_STORE, set.value(), name), change));
        if (context.admin.isLossless()) {
            // In other modes a failover may lose the loaded library, and the rollback restores that
            // state.
            series.add(List.of(load, change, rollBack));
        }
        return oneOf(context, new Item(Item.Kind.FUNCTION, name), series);
    }

    /// {@return a name that no earlier round on this cluster has used}
    static String newLibraryName() {
        return "lib" + Long.toString(System.currentTimeMillis(), Character.MAX_RADIX);
    }

    static String library(String name, int version) {
        return "#!lua name=%s\nredis.register_function('%s', function() return %d end)"
                .formatted(name, name, version);
    }

    private static Step setLibrary(FaultContext context, String name, int version) {
        String code = library(name, version);
        return new Step(
                FUNCTION_SET,
                code,
                context.admin.operator.clusterctl.write(version + ".lua", code));
    }

    private static Fault oneOf(FaultContext context, Item item, List<List<Step>> series) {
        List<Step> steps = context.pick(series);
        if (steps.getFirst().command() == CALL) {
            // A primary that joins meanwhile would lack the library, so the primaries would not
            // agree on it.
            context.reserve(Reservations.shard(context.cluster.settings().primaries()));
        }
        String detail =
                item.name()
                        + ": "
                        + steps.stream()
                                .map(step -> step.command().words)
                                .collect(Collectors.joining(", "));
        return ClusterctlFaults.of(
                context, "-", detail, () -> run(context.admin.operator, item, steps));
    }

    /// {@return the result of the first step}
    private static Result run(Operator operator, Item item, List<Step> steps) {
        List<Result> results = new ArrayList<>();
        for (Step step : steps) {
            Result result =
                    operator.attempt(step.command(), step.arguments().toArray(String[]::new));
            results.add(result);
            if (step.command() == CALL) {
                // It reaches only the nodes that are primaries at that moment, and stores nothing.
                operator.noteUnsure(item, step.value());
            } else {
                operator.note(result, item, step.value());
            }
            if (!result.isDone()) {
                break;
            }
        }
        return results.getFirst();
    }
}
