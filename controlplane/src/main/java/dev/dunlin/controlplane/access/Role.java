// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.access;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// What a caller may do. Each role includes those before it.
public enum Role {
    /// May only ask whether the control plane is healthy.
    NONE,
    /// May read status, findings, plans, workflows, events, load and the configuration without its secrets.
    VIEWER,
    /// May migrate slots, fail over, drain and restart nodes, and scan for big keys.
    OPERATOR,
    /// May create the cluster, add and remove nodes, change the configuration and the durability, accept a loss, and send any command to the nodes.
    ADMIN;

    /// {@return the role that is written as `word`}
    public static Optional<Role> parse(String word) {
        return Arrays.stream(values()).filter(role -> role.word().equals(word)).findFirst();
    }

    public boolean includes(Role other) {
        return compareTo(other) >= 0;
    }

    /// {@return its name in files and messages}
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
