// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.drill;

import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.history.Operation;
import dev.dunlin.chaos.run.Claim;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The promises of a drill. They come on top of those of every run, which allow no loss in lossless mode. Pure.
final class DrillRules {
    static final int COMMANDS_MAX = 3;
    static final Duration RECOVERY_MAX = Duration.ofSeconds(60);

    /// When clients have failed for this long, `check` must show it, and the operator acts.
    static final Duration OUTAGE = Duration.ofSeconds(10);

    private DrillRules() {}

    /// @param lost the acknowledged writes that are gone
    static List<Claim> judge(Drill drill, DrillLog log, List<Operation> lost) {
        List<Claim> claims = new ArrayList<>();
        claims.add(
                Claim.guard(
                        "check finds the cluster healthy before the disaster",
                        log.healthyBefore,
                        log.healthyBefore ? "it did" : "see clusterctl.log"));
        claims.add(commands(drill, log));
        claims.add(time(log));
        claims.add(verdicts(log));
        if (!drill.cause().isEmpty()) {
            claims.add(cause(drill, log));
        }
        log.servedNs.ifPresent(
                servedNs -> claims.addAll(afterRecovery(drill, log, lost, servedNs)));
        return claims;
    }

    /// {@return the time from the disaster until all slots were served; empty if they never were}
    static Optional<Duration> recovery(DrillLog log) {
        return log.servedNs.stream()
                .mapToObj(servedNs -> Duration.ofNanos(servedNs - log.disasterNs))
                .findFirst();
    }

    private static Claim commands(Drill drill, DrillLog log) {
        boolean heals = drill.cause().isEmpty();
        return Claim.liveness(
                "commands",
                heals
                        ? "the cluster heals with no command"
                        : "at most " + COMMANDS_MAX + " advised commands are needed",
                log.commands.size() <= (heals ? 0 : COMMANDS_MAX),
                log.commands.isEmpty() ? "none was run" : String.join("; ", log.commands));
    }

    private static Claim time(DrillLog log) {
        Optional<Duration> time = recovery(log);
        return Claim.liveness(
                "served",
                "all slots are served within " + RECOVERY_MAX.toSeconds() + " s",
                time.filter(taken -> taken.compareTo(RECOVERY_MAX) <= 0).isPresent(),
                time.map(taken -> "after " + taken.toMillis() + " ms")
                        .orElse("they were not; see clusterctl.log"));
    }

    private static Claim verdicts(DrillLog log) {
        List<DrillLog.Check> inOutage =
                log.checks.stream()
                        .filter(check -> check.failing().compareTo(OUTAGE) >= 0)
                        .toList();
        long healthy =
                inOutage.stream()
                        .filter(check -> check.advice().health().equals("healthy"))
                        .count();
        return Claim.liveness(
                "verdict",
                "check never says healthy when clients have failed for "
                        + OUTAGE.toSeconds()
                        + " s",
                healthy == 0,
                healthy + " of " + inOutage.size() + " checks did");
    }

    /// It is judged by the first check that gives a command. Earlier ones may have seen nodes that were still starting.
    private static Claim cause(Drill drill, DrillLog log) {
        Optional<String> named =
                log.checks.stream()
                        .map(DrillLog.Check::advice)
                        .filter(advice -> !advice.command().isEmpty())
                        .map(Advice::cause)
                        .findFirst();
        if (named.isEmpty() && log.servedNs.isPresent()) {
            return Claim.guard("the disaster stops the cluster", false, "it healed by itself");
        }
        return Claim.liveness(
                "cause",
                "the first finding is " + drill.cause() + ", with a command",
                named.filter(drill.cause()::equals).isPresent(),
                named.orElse("no command was advised"));
    }

    private static List<Claim> afterRecovery(
            Drill drill, DrillLog log, List<Operation> lost, long servedNs) {
        return List.of(
                safety(
                        "copies",
                        "a key of which a copy was left is there after the recovery",
                        log.missingTags.stream()
                                .filter(drill::hasCopy)
                                .map(tag -> "the key of " + tag + " is gone")
                                .toList()),
                safety(
                        "old-data",
                        "a node that returns serves no old data",
                        List.copyOf(log.oldReplies)),
                safety(
                        "new-writes",
                        "no write is lost that was acknowledged since the recovery",
                        lost.stream()
                                .filter(write -> write.completeNs() >= servedNs)
                                .map(Operation::describe)
                                .toList()),
                Claim.liveness(
                        "return",
                        "a node that returns rejoins, or learns that it was declared lost",
                        log.undecidedNodes.isEmpty(),
                        log.undecidedNodes.isEmpty()
                                ? "all did"
                                : "not " + String.join(", ", log.undecidedNodes)));
    }

    private static Claim safety(String id, String promise, List<String> violations) {
        return Claim.safety(
                ServerKind.DUNLIN,
                id,
                promise,
                violations.isEmpty(),
                violations.size() + " violations",
                violations);
    }
}
