// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Scale;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/// An operator who does not begin with `check`, but tries a routine command on a primary that is down, and then follows each refusal.
///
/// The chain must lead to a cluster that serves, to a command that works or to `check`, from which [DrillOperator#attend] goes on.
record DrillDetour(DrillCluster cluster, DrillOperator operator) {
    private static final int STEPS_MAX = 10;
    private static final String PLACE = "PLACE";

    /// The first command only asks for its plan, because nobody has advised it.
    void take(Random random) throws Exception {
        List<FakeCluster.Node> down =
                cluster.listed().filter(node -> !node.up && !node.slots.isEmpty()).toList();
        if (down.isEmpty() || cluster.servesAll()) {
            return;
        }
        String node = down.get(random.nextInt(down.size())).id.value();
        AdvisedCommand first =
                List.of(
                                clusterctl("scale --replicas 2"),
                                clusterctl("replace-node", node, "HOST:PORT"),
                                clusterctl("remove-node", node),
                                clusterctl("failover", node))
                        .get(random.nextInt(4));
        operator.log.add(first.text());
        Optional<Refused> refusal = operator.refusalOf(changes -> plan(first.arguments(), changes));
        List<List<String>> tried = new ArrayList<>(List.of(first.arguments()));
        while (refusal.isPresent() && !cluster.servesAll()) {
            Optional<List<String>> next = next(refusal.get().advice(), tried);
            if (next.isEmpty() || tried.size() > STEPS_MAX) {
                operator.wrong.add("this chain of advice leads nowhere: " + tried);
                return;
            }
            tried.add(next.get());
            refusal = follow(next.get(), refusal);
        }
    }

    /// {@return the first advised command that is new, or else the last one if the advice is to repeat it}
    private Optional<List<String>> next(Advice advice, List<List<String>> tried) {
        List<String> last = tried.getLast();
        if (advice.commands().isEmpty() && advice.text().contains("run the command again")) {
            passTime();
            return Optional.of(last);
        }
        return advice.commands().stream()
                .map(command -> withPlaceOf(last, command.arguments()))
                .filter(words -> !tried.contains(words) && !words.contains(PLACE))
                .findFirst();
    }

    private static List<String> withPlaceOf(List<String> last, List<String> words) {
        String place = last.contains("--from") ? last.get(last.indexOf("--from") + 1) : PLACE;
        return words.stream().map(word -> word.equals(PLACE) ? place : word).toList();
    }

    private void passTime() {
        cluster.endLoading();
        cluster.settle();
    }

    /// {@return the refusal that the operator faces afterwards} Watching leaves the last one.
    private Optional<Refused> follow(List<String> words, Optional<Refused> last) throws Exception {
        operator.log.add(String.join(" ", words));
        operator.refusal = Optional.empty();
        switch (words.getFirst()) {
            case "check" -> {}
            case "status" -> {
                passTime();
                return last;
            }
            case "workflow" -> operator.endWorkflow(words.get(2));
            case "recover" -> operator.recover(words);
            default -> operator.run(changes -> plan(words, changes));
        }
        cluster.settle();
        return operator.refusal;
    }

    private Plan plan(List<String> words, Changes changes) throws Refused {
        return switch (words.getFirst()) {
            case "scale" -> new Maintenance(changes).scale(new Scale.Size(null, 2), List.of(), 0);
            case "replace-node" ->
                    new Maintenance(changes).replace(words.get(1), cluster.start().address, 0);
            case "remove-node" -> changes.removeNode(words.get(1));
            case "failover" -> changes.failover(words.get(1), words.contains("--force"));
            case "add-node" ->
                    changes.addNode(
                            cluster.start().address,
                            words.contains("--replica"),
                            words.contains("--primary") ? words.getLast() : "",
                            false);
            case "accept-data-loss" -> changes.acceptLoss(words.get(1), false);
            default -> throw new IllegalArgumentException("the drill cannot run " + words);
        };
    }
}
