// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.nemesis.FaultType;
import dev.dunlin.chaos.nemesis.FaultTypes;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class SetupsTest {
    private static final Setup USUAL = new Setup(3, 1, 1, "always", "yes", false);
    private static final ServerUnderTest DUNLIN = ServerUnderTest.dunlin(Path.of("dunlin-node"));
    private static final ClusterSettings LOSSLESS =
            new ClusterSettings(3, 1, 1000, Map.of("appendonly", "yes"))
                    .withDurability(Durability.LOSSLESS);

    @Test
    void givenNoOption_whenManySeedsDraw_thenEverySetupComesAndSeedOneGivesTheUsualOne() {
        Setups setups = setups(Durability.LOSSLESS, Map.of(), "netns", List.of(DUNLIN));

        assertThat(setups.draw(1)).isEqualTo(USUAL);
        assertThat(LongStream.range(0, 60_000).mapToObj(setups::draw).distinct())
                .hasSize(48 * 12)
                .allMatch(setup -> setup.shards() == 3 || setup.replicas() == 2);
    }

    @Test
    void givenTheTenClustersOfFortyMinutes_whenDrawn_thenEveryPartHasBothValues() {
        Setups setups = setups(Durability.LOSSLESS, Map.of(), "netns", List.of(DUNLIN));
        List<Setup> drawn = LongStream.range(0, 10).mapToObj(n -> setups.draw(1 + 2 * n)).toList();

        assertThat(drawn).extracting(Setup::shards).containsOnly(1, 3);
        assertThat(drawn).extracting(Setup::replicas).containsOnly(1, 2);
        assertThat(drawn).extracting(Setup::minCopies).containsOnly(1, 2);
        assertThat(drawn).extracting(Setup::appendfsync).containsOnly("always", "everysec");
        assertThat(drawn).extracting(Setup::preamble).containsOnly("yes", "no");
        assertThat(drawn).extracting(Setup::tls).containsOnly(true, false);
        assertThat(drawn).extracting(Setup::transport).containsOnly("auto", "io_uring");
        assertThat(drawn).extracting(Setup::memory).containsOnly(NodeMemory.values());
        assertThat(drawn).extracting(Setup::preloadMib).containsOnly(0, 64);
    }

    @Test
    void givenASeed_whenTransportMemoryAndPreloadAreFixed_thenItsOtherPartsStay() {
        Setups free = setups(Durability.LOSSLESS, Map.of(), "netns", List.of(DUNLIN));
        Setups fixed =
                setups(
                        Durability.LOSSLESS,
                        Map.of("io-transport", "nio"),
                        "netns",
                        List.of(DUNLIN),
                        "--memory=chart",
                        "--preload=7");

        for (long seed = 0; seed < 200; seed++) {
            assertThat(fixed.draw(seed))
                    .isEqualTo(free.draw(seed).with("nio", NodeMemory.CHART, 7));
        }
    }

    @Test
    void givenASetup_whenApplied_thenNodesGetItsTransportAndMemory() {
        ClusterSettings chart =
                USUAL.with("epoll", NodeMemory.CHART, 0)
                        .applyTo(LOSSLESS)
                        .withDisks(1)
                        .withFakeClock()
                        .withDurability(Durability.ASYNC);
        ClusterSettings usual =
                USUAL.applyTo(LOSSLESS.withDefaults(Map.of("io-transport", "auto")));

        assertThat(chart.directives())
                .containsEntry("io-transport", "epoll")
                .containsKey("maxmemory");
        assertThat(chart.options().javaOptions()).anyMatch(option -> option.startsWith("-Xmx"));
        assertThat(usual.directives()).doesNotContainKeys("io-transport", "maxmemory");
        assertThat(usual.options().javaOptions()).isEmpty();
        assertThat(NodeMemory.CHECKED.applyTo(LOSSLESS).options().javaOptions())
                .containsExactly("-Ddunlin.checkedMemory=true");
    }

    @Test
    void givenTheReplayOptionsOfASetup_whenParsed_thenOnlyThatSetupIsLeft() {
        CommandLine parser = ChaosRun.commandLine();
        for (Setup setup : setups(Durability.LOSSLESS, Map.of(), "netns", List.of(DUNLIN)).all()) {
            String[] words = setup.options(Durability.LOSSLESS).strip().split(" ", -1);
            Map<String, String> directives =
                    parser.parseArgs(words).matchedOptionValue("--directive", Map.of());

            assertThat(
                            setups(Durability.LOSSLESS, directives, "netns", List.of(DUNLIN), words)
                                    .all())
                    .containsExactly(setup);
        }
    }

    @Test
    void givenOneReplica_whenDrawn_thenThereAreThreeShards() {
        assertThat(
                        setups(Durability.ASYNC, Map.of(), "netns", List.of(DUNLIN), "--replicas=1")
                                .all())
                .hasSize(8 * 12)
                .allMatch(setup -> setup.shards() == 3 && setup.minCopies() == 1);
    }

    @Test
    void givenAnotherServerOrTarget_whenDrawn_thenWhatItCannotDoIsLeftOut() {
        var servers = List.of(DUNLIN, ServerUnderTest.redis());

        assertThat(setups(Durability.LOSSLESS, Map.of(), "netns", servers).all())
                .containsExactly(
                        USUAL,
                        new Setup(3, 1, 1, "always", "no", false),
                        new Setup(3, 2, 1, "always", "yes", false),
                        new Setup(3, 2, 1, "always", "no", false));
        assertThat(setups(Durability.ASYNC, Map.of(), "docker", List.of(DUNLIN)).all())
                .noneMatch(Setup::tls)
                .allMatch(setup -> setup.transport().equals("auto"));
        assertThat(setups(Durability.ASYNC, Map.of(), "kubernetes", List.of(DUNLIN)).all())
                .allMatch(setup ->
                        setup.shards() == 3
                                && !setup.tls()
                                && setup.appendfsync().equals("always"));
        assertThat(setups(Durability.ASYNC_STRICT, Map.of(), "netns", List.of(DUNLIN)).all())
                .allMatch(setup -> setup.appendfsync().equals("always"));
    }

    @Test
    void givenASetup_whenFaultsAreChosen_thenOnlyThoseThatItCannotSurviveAreLeftOut() {
        List<String> always = leftOut(USUAL);

        assertThat(always).containsExactly("restart-old-files", "restart-old-dir");
        assertThat(leftOut(new Setup(3, 2, 1, "always", "no", true))).isEqualTo(always);
        assertThat(leftOut(new Setup(3, 1, 1, "everysec", "yes", false)))
                .contains("kill-all", "power-cut-all", "file-restart-shard", "disk-full")
                .doesNotContain("kill-node", "power-cut");
        assertThat(leftOut(new Setup(3, 1, 2, "always", "yes", false)))
                .containsExactly("restart-old-files", "restart-old-dir", "add-node");
    }

    private static List<String> leftOut(Setup setup) {
        return FaultTypes.ALL.stream()
                .filter(type ->
                        LeftOutFaults.reason(
                                        type,
                                        setup.applyTo(LOSSLESS),
                                        "netns",
                                        Set.of(Capability.values()))
                                .isPresent())
                .map(FaultType::name)
                .toList();
    }

    private static Setups setups(
            Durability mode,
            Map<String, String> directives,
            String target,
            List<ServerUnderTest> servers,
            String... arguments) {
        var options = new SetupOptions();
        new CommandLine(options)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setUnmatchedArgumentsAllowed(true)
                .parseArgs(arguments);
        return options.setups(new ServerOptions(), mode, directives, target, servers);
    }
}
