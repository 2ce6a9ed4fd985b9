// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crash;

import dev.dunlin.chaos.client.PipelineClient;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Operation;
import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.nemesis.NotHealedException;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Verdict;
import dev.dunlin.chaos.run.Workload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Clients that each send a [Script] to one node. They continue with the data that earlier runs have left on the node.
///
/// Thread: the runner's; each client has its own.
public final class ScriptedWrites implements Workload {
    static final String NAME = "script";

    /// The id of the claim whose witness is the list of violations.
    static final String DATA = "data";

    static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long KEPT_FILE_BYTES_MAX = 64L << 20;

    /// @param pipelineMax most operations that one client has in flight
    /// @param fillerKeys see [Filler]
    public record Load(int clients, int pipelineMax, int fillerKeys) {}

    /// How often each error was returned.
    final Map<String, Integer> refusals = new ConcurrentSkipListMap<>();

    private final Setting setting;
    private final Load load;
    private final List<Script> scripts;
    private final List<Ledger> ledgers;
    private final List<String> violations = new ArrayList<>();
    private List<Map<String, String>> before = List.of();
    private CrashJudge.Finding finding =
            new CrashJudge.Finding(List.of(), 0, Long.MAX_VALUE, List.of());
    private @Nullable Path dataDir;
    private @Nullable String notRestarted;

    /// @param number of the run; no earlier run on the same node has it
    ScriptedWrites(Setting setting, Load load, int number) {
        this.setting = setting;
        this.load = load;
        scripts =
                IntStream.range(0, load.clients)
                        .mapToObj(client -> new Script(client, number))
                        .toList();
        ledgers =
                IntStream.range(0, load.clients).mapToObj(client -> new Ledger(client, 0)).toList();
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void start(RunContext run) {
        ChaosNode node = run.cluster().nodes().getFirst();
        dataDir = node.dataDir();
        try (var client = new PipelineClient(node.address(), TIMEOUT);
                NodeProbe probe = run.cluster().probe(node, TIMEOUT)) {
            var survivors = new Survivors(client);
            if (load.fillerKeys > 0 && survivors.keys() == 0) {
                Filler.write(client, load.fillerKeys);
                Filler.persist(
                        probe,
                        setting.appends() ? Setting.Background.REWRITE : Setting.Background.SAVE);
            }
            before = survivors.read(scripts);
        } catch (IOException e) {
            throw new HarnessException("cannot prepare the node: " + e, e);
        }
        for (Ledger ledger : ledgers) {
            run.traffic()
                    .start(
                            "writer-" + ledger.client(),
                            new Writer(run, scripts.get(ledger.client()), ledger, load, refusals));
        }
    }

    /// {@return for each client the number of its last acknowledged operation}
    List<Long> acked() {
        return ledgers.stream().map(Ledger::acked).toList();
    }

    /// {@return whether every client got `count` more acknowledgements in time}
    boolean awaitMore(int count, Duration limit) {
        List<Long> marks = acked();
        return Cluster.await(
                limit,
                () ->
                        ledgers.stream()
                                .allMatch(
                                        each -> each.acked() >= marks.get(each.client()) + count));
    }

    long lastAckedNs() {
        return ledgers.stream().mapToLong(each -> each.ackedNs(each.acked())).max().orElseThrow();
    }

    /// Stops the clients, and heals the fault that has ended the node.
    ///
    /// @return how long the node took to serve again, in milliseconds
    double restart(RunContext run, Fault fault) {
        run.traffic().stopAll();
        long startNs = System.nanoTime();
        try {
            run.nemesis().heal(fault);
        } catch (NotHealedException e) {
            notRestarted = String.valueOf(e.getMessage());
        }
        return (System.nanoTime() - startNs) / 1e6;
    }

    /// {@return why the node does not serve after [#restart]}
    Optional<String> notRestarted() {
        return Optional.ofNullable(notRestarted);
    }

    @Override
    public void readBack(RunContext run) {
        if (notRestarted != null) {
            return;
        }
        try (var client = new PipelineClient(run.cluster().nodes().getFirst().address(), TIMEOUT)) {
            var survivors = new Survivors(client);
            List<Map<String, String>> after = survivors.read(scripts);
            finding =
                    CrashJudge.judge(
                            IntStream.range(0, load.clients)
                                    .mapToObj(i ->
                                            new CrashJudge.Client(
                                                    scripts.get(i),
                                                    ledgers.get(i),
                                                    before.get(i),
                                                    after.get(i)))
                                    .toList());
            violations.addAll(finding.violations());
            long keys = load.fillerKeys + after.stream().mapToLong(Script::keys).sum();
            if (survivors.keys() != keys) {
                violations.add(
                        "there are %d keys, of which %d are accounted for"
                                .formatted(survivors.keys(), keys));
            }
            Filler.sample(client, load.fillerKeys, run.random()).ifPresent(violations::add);
        } catch (IOException e) {
            throw new HarnessException("cannot read the data after the restart: " + e, e);
        }
    }

    /// {@return what [#readBack] has found}
    CrashJudge.Finding finding() {
        return finding;
    }

    @Override
    public long acknowledged(History history) {
        return ledgers.stream().mapToLong(Ledger::acked).sum();
    }

    /// {@return the claim about the data, then the schedule's} If one has failed, the node's files are kept.
    List<Claim> judgeWith(Evidence evidence, Claim... more) {
        evidence.measures().put(Measure.OPERATIONS, (double) acknowledged(evidence.history()));
        evidence.measures().put(Measure.LOST_WRITES, (double) finding.lost());
        List<Claim> claims = new ArrayList<>(List.of(more));
        claims.addFirst(
                claim(
                        DATA,
                        "the data is a state that all clients had at one instant",
                        violations.isEmpty(),
                        violations.size() + " violations",
                        violations));
        if (claims.stream().anyMatch(claim -> claim.verdict() != Verdict.PASS)) {
            keepFiles(evidence.plan().dir());
        }
        return claims;
    }

    /// {@return a promise about data that every server makes, Redis too; its witness is not shortened}
    static Claim claim(
            String id, String promise, boolean held, String finding, List<String> witness) {
        return new Claim(
                id,
                promise,
                held ? Claim.Status.HELD : Claim.Status.BROKEN,
                finding,
                List.copyOf(witness),
                Operation.OPEN);
    }

    private void keepFiles(Path dir) {
        try (Stream<Path> files = Files.walk(Objects.requireNonNull(dataDir))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.size(file) <= KEPT_FILE_BYTES_MAX) {
                    Files.copy(
                            file,
                            dir.resolve(file.getFileName()),
                            StandardCopyOption.REPLACE_EXISTING);
                }
            }
        } catch (IOException | UncheckedIOException _) {
            // The node may replace a file meanwhile. That must not hide the verdict.
        }
    }
}
