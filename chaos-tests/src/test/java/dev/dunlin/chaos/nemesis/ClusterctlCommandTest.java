// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Every command of clusterctl is run by a fault, or is listed here with the reason. This module shares no code with clusterctl, so the test
/// reads its sources.
class ClusterctlCommandTest {
    private static final Path COMMANDS = Path.of("../cli/src/main/java/dev/dunlin/cli/command");
    private static final Path FAULTS = Path.of("src/main/java/dev/dunlin/chaos/nemesis");
    private static final Pattern USE = Pattern.compile("ClusterctlCommand\\.([A-Z_]+)");
    private static final Pattern NAME = Pattern.compile("@Command\\(\\s*name = \"([^\"]+)\"");
    private static final Pattern VERBS = Pattern.compile("enum (?:Verb|Mode) \\{([^};]*)");

    private static final Map<String, String> NO_FAULTS =
            Map.ofEntries(
                    Map.entry("up", "it creates a local cluster, and the suite forms its own"),
                    Map.entry(
                            "down", "it stops a local cluster; the final restart stops all nodes"),
                    Map.entry("create", "the suite forms its cluster before any fault"),
                    Map.entry("name", "it changes no data, role or slot"),
                    Map.entry("accept-data-loss", "it gives up acknowledged writes"),
                    Map.entry("recover", "all faults of a mix heal; the drills run it"),
                    Map.entry("restore", "it replaces the keys of the workloads by older ones"),
                    Map.entry(
                            "set-aside merge",
                            "it brings back keys that the workloads have deleted"),
                    Map.entry("set-aside delete", "it changes no key"),
                    Map.entry("archive", "chaos standby runs it"),
                    Map.entry("standby follow", "chaos standby runs it"),
                    Map.entry("standby switchover", "chaos standby runs it"),
                    Map.entry("standby promote", "it gives up acknowledged writes"),
                    Map.entry("standby activate", "it is for a new cluster without a role"),
                    Map.entry("standby rejoin", "it follows a promote"),
                    Map.entry("standby end", "it ends the standby"));

    private static final Set<String> READ_ONLY =
            Set.of(
                    "status",
                    "check",
                    "support-bundle",
                    "top",
                    "big-keys",
                    "locate",
                    "events",
                    "history",
                    "rehearse",
                    "compare",
                    "context list",
                    "context show",
                    "context set",
                    "context delete",
                    "token",
                    "completion",
                    "complete-nodes",
                    "version",
                    "warm-up",
                    "config get",
                    "config history",
                    "user get",
                    "user history",
                    "function get",
                    "function history",
                    "set-aside list",
                    "workflow list",
                    "workflow show",
                    "standby status");

    @Test
    void givenTheCommandsOfClusterctl_whenOneChangesSomething_thenItIsAFaultOrHasAReason()
            throws IOException {
        List<String> known = new ArrayList<>(READ_ONLY);
        known.addAll(NO_FAULTS.keySet());
        Stream.of(ClusterctlCommand.values()).forEach(command -> known.add(command.words));

        assertThat(commandsOfClusterctl())
                .as("a new command needs a fault in ClusterctlFaults, or a line in this test")
                .containsExactlyInAnyOrderElementsOf(known);
    }

    @Test
    void givenTheCommandsOfFaults_whenTheFaultsAreRead_thenEachIsUsed() throws IOException {
        Set<String> used = new HashSet<>();
        try (Stream<Path> files = Files.list(FAULTS)) {
            for (Path file :
                    files.filter(each -> !each.endsWith("ClusterctlCommand.java")).toList()) {
                USE.matcher(Files.readString(file))
                        .results()
                        .forEach(use -> used.add(use.group(1)));
            }
        }

        assertThat(ClusterctlCommand.values()).extracting(Enum::name).isSubsetOf(used);
    }

    @Test
    void givenAllFaults_whenPlanned_thenClusterctlTakesNoTurnsFromTheOthers() {
        Duration length = Duration.ofMinutes(10);
        List<FaultType> others =
                FaultTypes.ALL.stream()
                        .filter(type -> !ClusterctlFaults.ALL.contains(type))
                        .toList();

        Map<Boolean, List<ScheduledFault>> byKind =
                ClusterctlFaults.planBeside(FaultTypes.ALL, length, 1000, 2500, 7).stream()
                        .collect(
                                Collectors.partitioningBy(
                                        fault -> fault.name().startsWith("clusterctl-")));

        assertThat(byKind.get(false)).isEqualTo(RandomFaults.plan(others, length, 1000, 2500, 7));
        assertThat(byKind.get(true))
                .hasSizeBetween(45, 75)
                .extracting(ScheduledFault::name)
                .containsAll(ClusterctlFaults.ALL.stream().map(FaultType::name).toList());
    }

    /// {@return each command; one that has verbs, once with each}
    private static List<String> commandsOfClusterctl() throws IOException {
        List<String> commands = new ArrayList<>();
        try (Stream<Path> files = Files.walk(COMMANDS).filter(Files::isRegularFile)) {
            for (Path file : files.filter(each -> !each.endsWith("Commands.java")).toList()) {
                String source = Files.readString(file).replaceAll("(?m)^\\s*//.*", "");
                Matcher name = NAME.matcher(source);
                while (name.find()) {
                    Matcher verbs = VERBS.matcher(source);
                    if (verbs.find()) {
                        Stream.of(verbs.group(1).split(",", -1))
                                .filter(verb -> !verb.isBlank())
                                .forEach(verb -> commands.add(name.group(1) + " " + verb.strip()));
                    } else {
                        commands.add(name.group(1));
                    }
                }
            }
        }
        return commands;
    }
}
