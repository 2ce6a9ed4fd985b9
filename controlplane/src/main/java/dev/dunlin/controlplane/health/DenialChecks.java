// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import static dev.dunlin.base.advice.Advice.commandName;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import dev.dunlin.base.cluster.RecentDenial;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.load.OwnCommands;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Names the users whose commands the ACL rules keep denying. The nodes forget denials that stop, and so the finding ends.
final class DenialChecks {
    /// Fewer denials in the whole cluster may be a person who tries a command.
    private static final int DENIALS_MIN = 5;

    private static final int USERS_MAX = 10;
    private static final int COMMANDS_MAX = 3;
    private static final int NAME_CHARS_MAX = 128;

    private DenialChecks() {}

    static List<Finding> run(ClusterSnapshot snapshot) {
        Stream<RecentDenial> denials =
                snapshot.topology().nodes().stream()
                        .flatMap(node -> RecentDenial.of(snapshot.infoOf(node)).stream())
                        .filter(denial -> !OwnCommands.isOptional(denial.command()));
        return mostFirst(denials, RecentDenial::user)
                .filter(ofUser -> count(ofUser) >= DENIALS_MIN)
                .limit(USERS_MAX)
                .map(DenialChecks::finding)
                .toList();
    }

    private static Finding finding(List<RecentDenial> ofUser) {
        List<List<RecentDenial>> byCommand =
                mostFirst(ofUser.stream(), DenialChecks::subject).toList();
        String commands =
                byCommand.stream()
                        .limit(COMMANDS_MAX)
                        .map(same -> subject(same.getFirst()) + " " + times(count(same)))
                        .collect(joining(", "));
        long agoMs = ofUser.stream().mapToLong(RecentDenial::agoMs).min().orElseThrow();
        return new Finding(
                Check.ACL_DENIALS,
                Severity.WARN,
                "user " + shown(ofUser.getFirst().user()),
                "its rules have denied "
                        + commands
                        + (byCommand.size() > COMMANDS_MAX ? ", and further commands" : "")
                        + (agoMs < 60_000
                                ? ", most recently within the last minute"
                                : ", most recently " + agoMs / 60_000 + " min ago"),
                Remedy.clusterctl("call ACL LOG")
                        .noting(
                                "this shows which clients were denied; "
                                        + allow(byCommand.getFirst().getFirst())
                                        + "; "
                                        + commandName("user set")
                                        + " replaces all rules, so repeat those that "
                                        + commandName("user get")
                                        + " shows"));
    }

    private static String subject(RecentDenial denial) {
        String command = denial.command().replace('|', ' ').toUpperCase(Locale.ROOT);
        return isOfCommand(denial) ? command : command + " on a " + denial.reason();
    }

    private static String allow(RecentDenial denial) {
        if (!isOfCommand(denial)) {
            return "if the application needs it, allow the user that " + denial.reason();
        }
        String add = "add +" + denial.command() + " to the user's rules";
        return denial.dangerous()
                ? subject(denial)
                        + " is a dangerous command (@dangerous), so the denial may have prevented harm: stop the client from sending it, and only if it is really needed, "
                        + add
                : "if the application needs it, " + add;
    }

    private static boolean isOfCommand(RecentDenial denial) {
        return denial.reason().equals("command");
    }

    private static String times(long count) {
        return count == 1 ? "once" : count + " times";
    }

    private static String shown(String bytes) {
        String name = new String(bytes.getBytes(ISO_8859_1), UTF_8);
        return name.codePointCount(0, name.length()) <= NAME_CHARS_MAX
                ? name
                : name.substring(0, name.offsetByCodePoints(0, NAME_CHARS_MAX)) + "...";
    }

    private static Stream<List<RecentDenial>> mostFirst(
            Stream<RecentDenial> denials, Function<RecentDenial, String> group) {
        return denials
                .collect(groupingBy(group, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .sorted(Comparator.comparingLong(DenialChecks::count).reversed());
    }

    private static long count(List<RecentDenial> denials) {
        return denials.stream().mapToLong(RecentDenial::count).sum();
    }
}
