// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.config.Directives;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Says which commands the audit log records, and which of their arguments it shows.
///
/// A new command with the flag ADMIN is recorded unless it is listed here. It shows no argument unless it is listed here.
final class AuditedCommands {
    // spotless:off
    /// Commands with the flag ADMIN that only read, or only concern their own connection. Control planes and replicas send them all the time.
    private static final Set<String> ROUTINE = Set.of(
            "acl|dryrun", "acl|getuser", "acl|list", "acl|users", "changefeed|apply", "changefeed|archived", "changefeed|state",
            "client|list", "client|no-evict",
            "cluster|count-failure-reports", "cluster|getslotmigrations", "cluster|replicas", "cluster|slaves", "cluster|slot-load",
            "commandlog|get", "commandlog|len", "config|get", "hotkeys|get",
            "latency|doctor", "latency|graph", "latency|histogram", "latency|history", "latency|latest",
            "module|list", "pfselftest", "replconf", "setaside|files", "slowlog|get", "slowlog|len", "standby|apply", "storedconfig|check", "storedconfig|get");

    /// Commands that delete or replace data without naming keys.
    private static final Set<String> FLUSHES = Set.of(
            "flushall", "flushdb", "swapdb", "function|flush", "cluster|flushslot", "trimslots");

    /// Administrative commands that Redis does not flag ADMIN.
    private static final Set<String> SCRIPTING = Set.of(
            "function|delete", "function|kill", "function|load", "function|restore", "script|flush", "script|kill");

    /// Commands that accept only options, numbers, addresses and names. So do the flushes and most subcommands of CLUSTER.
    private static final Set<String> WITHOUT_VALUES = Set.of(
            "acl|deluser", "acl|log", "bgsave", "client|kill", "client|pause", "client|unblock", "failover", "function|delete",
            "replicaof", "sentinel|failover", "setaside|delete", "setaside|read", "setaside|save", "shutdown", "slaveof", "standby|demote", "standby|pair");
    // spotless:on

    private static final Set<String> PLAIN_DIRECTIVES =
            Directives.all().stream()
                    .filter(setting -> !setting.type().acceptsText())
                    .flatMap(setting ->
                            Stream.of(setting.name(), setting.alias()).filter(Objects::nonNull))
                    .collect(Collectors.toUnmodifiableSet());

    private AuditedCommands() {}

    static boolean showsValueOf(String directive) {
        return PLAIN_DIRECTIVES.contains(directive);
    }

    /// `ACL SETUSER >secret` succeeds, and takes the rule for the name of a user.
    static boolean mayBePassword(Command command, String argument) {
        return command.name().startsWith("acl|") && argument.matches("(?s)[><#!].*");
    }

    /// {@return whether any call of a command is recorded}
    static boolean includes(String name, Set<Flag> flags) {
        return flags.contains(Flag.ADMIN)
                ? !ROUTINE.contains(name)
                : FLUSHES.contains(name) || SCRIPTING.contains(name);
    }

    /// {@return whether this call of an included command only reads, or is a step of a protocol between nodes}
    static boolean isRoutine(Command command, Args args) {
        return switch (command.name()) {
            case "acl|log" -> args.count() < 3 || !args.is(2, "reset");
            case "cluster|durability", "cluster|migration" -> args.is(2, "status");
            // The first part stands for the whole file.
            case "setaside|read" -> !args.is(4, "0");
            case "cluster|syncslots" -> !args.is(2, "import") && !args.is(2, "sync");
            case "standby|pair" -> args.count() > 3;
            default -> false;
        };
    }

    static boolean isFlush(Command command, Args args) {
        return FLUSHES.contains(command.name())
                || (command.name().equals("function|restore")
                        && args.count() == 4
                        && args.is(3, "flush"));
    }

    /// {@return the positions of the arguments that hold no value and no password} This is true only of a call that has not failed.
    static IntStream shownArguments(Command command, Args args) {
        String name = command.name();
        int first = name.contains("|") ? 2 : 1;
        return switch (name) {
            case "config|set" -> IntStream.iterate(first, i -> i < args.count(), i -> i + 2);
            case "acl|setuser", "cluster|syncslots", "debug" -> IntStream.of(first);
            case "function|restore", "storedconfig|apply" ->
                    IntStream.range(first + 1, args.count());
            default ->
                    WITHOUT_VALUES.contains(name)
                                    || FLUSHES.contains(name)
                                    || name.startsWith("cluster|")
                            ? IntStream.range(first, args.count())
                            : IntStream.empty();
        };
    }
}
