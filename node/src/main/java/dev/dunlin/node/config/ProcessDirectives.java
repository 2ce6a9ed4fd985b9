// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static dev.dunlin.node.config.SettingTypes.oneOf;
import static dev.dunlin.node.config.SettingTypes.text;
import static dev.dunlin.node.config.SettingTypes.yesNo;

import java.util.List;

/// Directives about the process and its log.
public final class ProcessDirectives {
    private ProcessDirectives() {}

    /// {@return those that a node obeys, by topic}
    static List<Topic> topics() {
        return List.of();
    }

    // spotless:off
    /// {@return those that are only accepted, by the reason why they change nothing}
    static List<Topic> reasons() {
        var process = new Topic("a service manager or container starts and watches the process and keeps its log");
        process.fixed("daemonize", yesNo(), false);
        process.fixed("supervised", oneOf("upstart", "systemd", "auto", "no"), "no");
        process.fixed("pidfile", text(), "");
        process.fixed("logfile", text(), "");
        process.mutable("loglevel", oneOf("debug", "verbose", "notice", "warning"), "notice");
        process.fixed("syslog-enabled", yesNo(), false);
        process.fixed("syslog-ident", text(), "redis");
        process.fixed("syslog-facility", oneOf("user", "local0", "local1", "local2", "local3", "local4", "local5", "local6", "local7"), "local0");
        process.fixed("always-show-logo", yesNo(), false);
        process.fixed("set-proc-title", yesNo(), true);
        process.mutable("proc-title-template", text("template", SpecialTypes::titleTemplate), "{title} {listen-addr} {server-mode}");
        process.mutable("crash-log-enabled", yesNo(), true);
        process.mutable("crash-memcheck-enabled", yesNo(), true);
        process.mutable("ignore-warnings", text(), "");
        process.mutable("log-format", oneOf("legacy", "logfmt", "json"), "legacy");
        process.mutable("log-timestamp-format", oneOf("legacy", "iso8601", "milliseconds"), "legacy");

        var signals = new Topic("SIGINT does what SIGTERM does");
        signals.mutable("shutdown-on-sigint", SpecialTypes.shutdownOptions(), List.of());

        return List.of(process, signals);
    }
    // spotless:on
}
