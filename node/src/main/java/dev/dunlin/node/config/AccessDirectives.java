// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static dev.dunlin.node.config.SettingTypes.longInteger;
import static dev.dunlin.node.config.SettingTypes.oneOf;
import static dev.dunlin.node.config.SettingTypes.text;

import java.util.List;

/// Directives about users and their passwords.
public final class AccessDirectives {
    private AccessDirectives() {}

    /// {@return those that a node obeys, by topic}
    static List<Topic> topics() {
        return List.of();
    }

    // spotless:off
    /// {@return those that are only accepted, by the reason why they change nothing}
    static List<Topic> reasons() {
        var users = new Topic("there is only the user `default`, and modules cannot be loaded");
        users.fixed("aclfile", text(), "");
        users.mutable("acllog-max-len", longInteger(0, Long.MAX_VALUE), 128L);
        users.mutable("acl-pubsub-default", oneOf("allchannels", "resetchannels"), "resetchannels");
        users.fixed("enable-module-command", oneOf("no", "yes", "local"), "no");

        return List.of(users);
    }
    // spotless:on
}
