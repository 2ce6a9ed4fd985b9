// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.cluster.ChaosNode;
import java.util.Collection;
import java.util.List;
import java.util.function.BooleanSupplier;

/// A fault that is ready to be injected once.
///
/// @param name its function in the history
/// @param subject the nodes that it hits, separated by commas
/// @param detail what it does, for people
/// @param inject returns when the fault is in place
/// @param heal ends the fault; false if the fault had no effect
public record Fault(
        String name, String subject, String detail, Runnable inject, BooleanSupplier heal) {
    /// {@return a fault that cannot fail to have an effect}
    public static Fault alwaysEffective(
            String name, String subject, String detail, Runnable inject, Runnable heal) {
        return new Fault(name, subject, detail, inject, () -> true).afterHeal(heal);
    }

    /// {@return a planned change, which needs no heal}
    public static Fault operation(String name, String subject, String detail, Runnable change) {
        return new Fault(name, subject, detail, change, () -> true);
    }

    /// {@return the same fault under another name}
    public Fault named(String other) {
        return new Fault(other, subject, detail, inject, heal);
    }

    /// {@return the same fault, whose heal ends with one more step}
    Fault afterHeal(Runnable step) {
        return new Fault(
                name,
                subject,
                detail,
                inject,
                () -> {
                    boolean effective = heal.getAsBoolean();
                    step.run();
                    return effective;
                });
    }

    static List<String> names(Collection<ChaosNode> nodes) {
        return nodes.stream().map(ChaosNode::name).toList();
    }
}
