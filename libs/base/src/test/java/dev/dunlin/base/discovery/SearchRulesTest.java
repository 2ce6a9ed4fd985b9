// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.discovery;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.ClusterNodesParser;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.discovery.Candidate.Standing;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node is a number. Its port is that number's last digit, so 11 is another node at the address of 1.
class SearchRulesTest {
    private static final String SHOP = "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";
    private static final String OTHER = "bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb";

    private final Map<HostPort, ServerView> running = new HashMap<>();
    private final List<HostPort> asked = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    @TempDir Path state;

    private static HostPort at(int node) {
        return new HostPort("10.0.0.1", node % 10);
    }

    private static List<HostPort> all(int... nodes) {
        return IntStream.of(nodes).mapToObj(SearchRulesTest::at).toList();
    }

    /// The first member has all slots, unless it is alone and has no id.
    private void run(int node, String id, int... members) {
        boolean blank = members.length == 1 && id.isEmpty();
        String lines =
                IntStream.of(members)
                        .mapToObj(each ->
                                "%040d %s@1 %smaster - 0 0 1 connected%s\n"
                                        .formatted(
                                                each,
                                                at(each),
                                                each == node ? "myself," : "",
                                                each == members[0] && !blank ? " 0-16383" : ""))
                        .collect(Collectors.joining());
        running.put(
                at(node),
                new ServerView(
                        at(node),
                        ClusterNodesParser.parse(lines),
                        new HashMap<>(Map.of("cluster_id", id))));
    }

    private void cluster(String id, int... members) {
        IntStream.of(members).forEach(node -> run(node, id, members));
    }

    private SearchRules rules() {
        asked.clear();
        return new SearchRules(
                new SearchRules.Network() {
                    @Override
                    public Optional<ServerView> ask(HostPort address) {
                        asked.add(address);
                        return Optional.ofNullable(running.get(address));
                    }

                    @Override
                    public List<ServerView> askPeers(
                            ServerView node, List<HostPort> peers, SearchRules.Enough enough) {
                        var views = new ArrayList<ServerView>();
                        for (HostPort peer : peers) {
                            if (!enough.test(views, peers.size())) {
                                ask(peer).ifPresent(views::add);
                            }
                        }
                        return views;
                    }
                });
    }

    private Optional<Candidate> first(String id, KnownCluster known, int... seeds) {
        return rules().first(all(seeds), id, () -> known);
    }

    private HostPort found(int... seeds) {
        return first("", KnownCluster.NONE, seeds).orElseThrow().address();
    }

    private KnownCluster seenThrough(int seed) {
        return KnownCluster.of(first("", KnownCluster.NONE, seed).orElseThrow());
    }

    @ParameterizedTest
    @ValueSource(strings = {SHOP, ""})
    void givenRemovedNodesThatListEachOther_whenOneIsTheSeed_thenAMemberIsUsed(String id) {
        cluster(id, 1, 2, 3, 4, 5);
        cluster(id, 3, 4, 5, 6);

        assertThat(found(1)).isEqualTo(at(3));
    }

    @Test
    void givenAllMachinesReplacedInTurn_whenTheOldOnesBootAgain_thenTheSearchReachesThePresent() {
        cluster(SHOP, 1, 2, 3);
        cluster(SHOP, 2, 3, 4);
        cluster(SHOP, 3, 4, 5);
        cluster(SHOP, 4, 5, 6);

        assertThat(found(1)).isEqualTo(at(4));
    }

    @Test
    void givenASeedWhosePeersAreAllSilent_whenItsClusterLivesOnElsewhere_thenThatIsUsed() {
        cluster(SHOP, 4, 5, 6);
        KnownCluster known = seenThrough(4);
        run(1, SHOP, 1, 2, 3);
        Candidate seed = first(SHOP, known, 1).orElseThrow();

        assertThat(rules().unlessOutdated(seed, all(1), () -> known).address()).isEqualTo(at(4));

        running.keySet().retainAll(all(1, 4));
        assertThat(rules().unlessOutdated(seed, all(1), () -> known)).isEqualTo(seed);

        cluster(OTHER, 14, 15);
        assertThat(rules().unlessOutdated(seed, all(1), () -> known)).isEqualTo(seed);
    }

    private void report(String field, int value, int... nodes) {
        IntStream.of(nodes)
                .forEach(node ->
                        requireNonNull(running.get(at(node))).clusterInfo().put(field, "" + value));
    }

    private void recoverAlone(int node, int epoch) {
        cluster(SHOP, node);
        report("cluster_lost_nodes", 1, node);
        report("cluster_current_epoch", epoch, node);
    }

    /// {@return the node that a command with a context uses}
    private HostPort command(int... seeds) {
        notes.clear();
        var listener =
                new Leads.Listener() {
                    @Override
                    public void onSplit(String used, String other) {
                        notes.add("split");
                    }

                    @Override
                    public void onUnconfirmed(String used, Path directory) {
                        notes.add("unconfirmed");
                    }
                };
        var leads = new Leads(SHOP, List.of(state), List::of, listener);
        SearchRules rules = rules();
        Candidate found = rules.first(all(seeds), SHOP, leads::recall).orElseThrow();
        found = rules.unlessOutdated(found, all(seeds), leads::recall);
        return leads.conclude(rules, found, all(seeds), false).address();
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 50})
    void givenAReplacedSeedThatWasRecovered_whenTheMembersAreRemembered_thenTheyStayInUse(
            int epoch) {
        cluster(SHOP, 4, 5, 6);
        report("cluster_current_epoch", 37, 4, 5, 6);
        command(4);
        recoverAlone(1, epoch);

        assertThat(List.of(command(1), command(1))).containsOnly(at(4));
        assertThat(notes).containsExactly("split");
    }

    @Test
    void givenOldMachinesThatConfirmEachOther_whenEitherSideIsRemembered_thenTheNewerIsUsed() {
        cluster(SHOP, 1, 2);
        command(1);
        cluster(SHOP, 4, 5, 6);
        report("cluster_current_epoch", 7, 4, 5, 6);
        assertThat(command(4)).isEqualTo(at(4));
        assertThat(notes).containsExactly("split");

        running.keySet().removeAll(all(1, 2));
        command(4);
        assertThat(notes).isEmpty();

        cluster(SHOP, 1, 2);
        assertThat(command(1)).isEqualTo(at(4));
    }

    @Test
    void givenARecoveredOldSeed_whenTheMembersAreDownForAWhile_thenTheyAreNotForgotten() {
        cluster(SHOP, 4, 5, 6);
        command(4);
        running.clear();
        recoverAlone(1, 20);
        assertThat(command(1)).isEqualTo(at(1));
        assertThat(notes).containsExactly("unconfirmed");

        cluster(SHOP, 4, 5, 6);
        assertThat(command(1)).isEqualTo(at(4));
    }

    @Test
    void givenSeedsOnBothSides_whenNothingIsRemembered_thenEachRunReportsIt() {
        cluster(SHOP, 4, 5, 6);
        recoverAlone(1, 20);

        assertThat(List.of(command(1, 4), command(1, 4))).containsOnly(at(1));
        assertThat(notes).containsExactly("split");
    }

    @Test
    void givenAMemberThatWasRecovered_whenALostOneBootsAgain_thenTheSurvivorIsUsed() {
        cluster(SHOP, 1, 2, 3);
        command(1);
        running.remove(at(3));
        recoverAlone(1, 20);

        assertThat(command(1)).isEqualTo(at(1));
        assertThat(notes).isEmpty();
    }

    @Test
    void givenUnchangedMembers_whenACommandRuns_thenNoFurtherSeedIsAsked() {
        cluster(SHOP, 1, 2, 3);
        command(1, 9);
        command(1, 9);

        assertThat(asked).isSubsetOf(all(1, 2, 3));
    }

    @Test
    void givenAMemberThatWasAway_whenItDoesNotKnowTheSeedYet_thenTheSeedStays() {
        cluster(SHOP, 1, 2, 3);
        run(1, SHOP, 1, 2);

        assertThat(found(3)).isEqualTo(at(3));
    }

    @ParameterizedTest
    @ValueSource(strings = {SHOP, ""})
    void givenPeersThatHaveMovedToAnotherCluster_whenAsked_thenTheyHaveNoSay(String id) {
        cluster(id, 1, 2, 3);
        cluster(id.isEmpty() ? "" : OTHER, 2, 13, 4);

        assertThat(found(1)).isEqualTo(at(1));
    }

    @Test
    void givenASeedThatWasDeclaredLost_whenAsked_thenItOnlyLeadsToAMember() {
        cluster(SHOP, 1, 2, 3);
        running.computeIfPresent(
                at(1),
                (address, view) ->
                        new ServerView(
                                address, view.nodes(), Map.of("cluster_declared_lost", "1")));
        assertThat(found(1)).isEqualTo(at(2));

        running.keySet().retainAll(all(1));
        assertThat(first("", KnownCluster.NONE, 1).orElseThrow().standing())
                .isEqualTo(Standing.DECLARED_LOST);
    }

    @Test
    void givenSeedsThatAreAlone_whenAnotherKnowsMore_thenThatIsUsed() {
        cluster("", 1);
        cluster(SHOP, 2);
        cluster(SHOP, 3, 4);

        assertThat(found(1, 2, 3)).isEqualTo(at(3));
        assertThat(found(1, 2)).isEqualTo(at(2));
    }

    @Test
    void givenASeedInAnotherCluster_whenNoIdIsGiven_thenTheSeedDecides() {
        cluster(SHOP, 1, 2, 3);
        KnownCluster known = seenThrough(1);
        cluster(OTHER, 11, 4);

        assertThat(first("", known, 1).orElseThrow().clusterId()).isEqualTo(OTHER);
        assertThat(first(SHOP, known, 1).orElseThrow().address()).isEqualTo(at(2));
        assertThat(asked).doesNotContain(at(4));
    }

    @ParameterizedTest
    @ValueSource(strings = {OTHER, ""})
    void givenAnotherClusterAtRememberedAddresses_whenTheSeedIsDown_thenItIsNeverUsed(String id) {
        cluster(SHOP, 1, 2, 3, 4);
        KnownCluster known = seenThrough(1);
        running.remove(at(1));
        cluster(id, 12, 13);

        assertThat(first("", known, 1).orElseThrow().address()).isEqualTo(at(4));
        assertThat(rules().again(known, all(1)).orElseThrow().address()).isEqualTo(at(4));

        running.remove(at(4));
        assertThat(first("", known, 1)).isEmpty();
        assertThat(first(SHOP, known, 1)).isEmpty();
        assertThat(rules().again(known, all(1))).isEmpty();
        assertThat(rules().again(known, all(2)).orElseThrow().address()).isEqualTo(at(2));
    }

    @Test
    void givenANewIdWithoutASeed_whenSearchedAgain_thenItCountsOnlyWithMostOfTheNodes() {
        cluster(SHOP, 1, 2, 3);
        KnownCluster known = seenThrough(1);

        cluster(OTHER, 1, 2, 3);
        assertThat(rules().again(known, List.of())).isPresent();

        running.clear();
        cluster(OTHER, 1, 5, 6);
        assertThat(rules().again(known, List.of())).isEmpty();
    }

    @Test
    void givenASeedWithoutAnId_whenItsPeerHasOne_thenThatCounts() {
        cluster("", 1, 2, 3);
        run(3, SHOP, 1, 2, 3);

        assertThat(first(SHOP, KnownCluster.NONE, 1)).isPresent();
        assertThat(first(OTHER, KnownCluster.NONE, 1)).isEmpty();
    }
}
