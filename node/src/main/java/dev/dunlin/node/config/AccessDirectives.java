// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static dev.dunlin.node.config.SettingTypes.longInteger;
import static dev.dunlin.node.config.SettingTypes.names;
import static dev.dunlin.node.config.SettingTypes.oneOf;
import static dev.dunlin.node.config.SettingTypes.pathName;
import static dev.dunlin.node.config.SettingTypes.yesNo;

import java.util.List;

/// Directives about users and their passwords.
public final class AccessDirectives {
    // spotless:off
    private static final Topic USERS = new Topic("Users");

    public static final Setting<String> ACL_FILE = USERS.fixed("aclfile", pathName(), "",
            "file with [users](../operate/security.md), instead of `user` lines");
    public static final Setting<Boolean> ACL_FILE_AUTO_RELOAD = USERS.fixed("aclfile-auto-reload", yesNo(), false,
            "load `aclfile` again when it has changed");
    public static final Setting<String> REQUIRE_PASS_FILE = USERS.fixed("requirepass-file", pathName(), "",
            "file with passwords of the user `default`, one on each line; read again when it has changed");
    public static final Setting<String> MASTER_AUTH_FILE = USERS.fixed("masterauth-file", pathName(), "",
            "file whose first line is `masterauth`; read again when it has changed");
    public static final Setting<Long> ACL_LOG_MAX_LEN = USERS.mutable("acllog-max-len", longInteger(0, Long.MAX_VALUE), 128L,
            "entries that ACL LOG keeps, 10,000 at most");
    public static final Setting<String> ACL_PUBSUB_DEFAULT = USERS.mutable("acl-pubsub-default", oneOf("allchannels", "resetchannels"), "resetchannels",
            "the channels that a new user or selector begins with");
    public static final Setting<List<String>> METRICS_USERS = USERS.mutable("metrics-users", names(64), List.of(),
            "users that have [series of their own](../operate/monitoring.md#find-out-who-uses-the-cluster) in `/metrics`, where anybody can read their names");

    private static final Topic MODULES = new Topic("modules cannot be loaded");

    public static final Setting<String> ENABLE_MODULE_COMMAND = MODULES.fixed("enable-module-command", oneOf("no", "yes", "local"), "no");
    // spotless:on

    private AccessDirectives() {}

    /// {@return those that a node obeys, by topic}
    static List<Topic> topics() {
        return List.of(USERS);
    }

    /// {@return those that are only accepted, by the reason why they change nothing}
    static List<Topic> reasons() {
        return List.of(MODULES);
    }
}
