// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdviceCodec;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.DataPosition;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.OpenSlot;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Holds;
import dev.dunlin.controlplane.nodeclient.StallReader;
import dev.dunlin.controlplane.production.Remark;
import dev.dunlin.controlplane.v1.ClusterIdentity;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.Eta;
import dev.dunlin.controlplane.v1.Finding;
import dev.dunlin.controlplane.v1.Move;
import dev.dunlin.controlplane.v1.Node;
import dev.dunlin.controlplane.v1.NodeHealth;
import dev.dunlin.controlplane.v1.NodeRole;
import dev.dunlin.controlplane.v1.Plan;
import dev.dunlin.controlplane.v1.Progress;
import dev.dunlin.controlplane.v1.Severity;
import dev.dunlin.controlplane.v1.ShardChange;
import dev.dunlin.controlplane.v1.ShardCopy;
import dev.dunlin.controlplane.v1.Workflow;
import dev.dunlin.controlplane.v1.WorkflowError;
import dev.dunlin.controlplane.v1.WorkflowState;
import dev.dunlin.controlplane.workflow.plan.AcceptedLoss;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Converts domain values to messages of the API.
final class ProtoMapper {
    private ProtoMapper() {}

    static List<dev.dunlin.controlplane.v1.SlotRange> ranges(SlotSet slots) {
        var ranges = new ArrayList<dev.dunlin.controlplane.v1.SlotRange>();
        for (SlotRange range : slots.ranges()) {
            ranges.add(
                    dev.dunlin.controlplane.v1.SlotRange.newBuilder()
                            .setFirst(range.first())
                            .setLast(range.last())
                            .build());
        }
        return ranges;
    }

    static ClusterStatus status(
            ClusterSnapshot snapshot,
            List<dev.dunlin.controlplane.health.Finding> findings,
            List<dev.dunlin.controlplane.workflow.journal.Workflow.Status> running,
            Advice upkeep,
            Set<NodeId> drained) {
        var topology = snapshot.topology();
        boolean healthy =
                findings.stream()
                        .noneMatch(finding ->
                                finding.severity()
                                        == dev.dunlin.controlplane.health.Finding.Severity.ERROR);
        long slotsOk = 0;
        long epoch = 0;
        for (var report : snapshot.reports().values()) {
            if (report instanceof ClusterSnapshot.Report.Answered answered) {
                long ok = answered.number("cluster_slots_ok", 0);
                slotsOk = slotsOk == 0 ? ok : Math.min(slotsOk, ok);
                epoch = Math.max(epoch, answered.number("cluster_current_epoch", 0));
            }
        }
        var status =
                ClusterStatus.newBuilder()
                        .setHealthy(healthy)
                        .setFingerprint(topology.fingerprint())
                        .setSlotsAssigned(topology.assigned().count())
                        .setSlotsOk(
                                (int)
                                        Math.min(
                                                slotsOk,
                                                snapshot.served()
                                                        .minus(new Holds(snapshot).newest().slots())
                                                        .count()))
                        .setOpenSlots(openSlots(snapshot))
                        .setCurrentEpoch(epoch)
                        .setUpkeep(upkeep.text())
                        .addAllAdvice(AdviceCodec.encodeAll(List.of(upkeep)))
                        .addAllNodes(nodes(snapshot, drained));
        snapshot.identity().map(ProtoMapper::identity).ifPresent(status::setCluster);
        DurabilityMapper.of(snapshot).ifPresent(status::setDurability);
        EndpointsMapper.of(snapshot).ifPresent(status::setEndpoints);
        FeedMapper.addTo(status, snapshot);
        findings.forEach(finding -> status.addFindings(finding(finding)));
        running.forEach(workflow -> status.addRunning(workflow(workflow)));
        return status.build();
    }

    static ClusterIdentity identity(dev.dunlin.base.cluster.ClusterIdentity identity) {
        return ClusterIdentity.newBuilder().setId(identity.id()).setName(identity.name()).build();
    }

    private static int openSlots(ClusterSnapshot snapshot) {
        var open = SlotSet.builder();
        snapshot.openSlots()
                .values()
                .forEach(slots -> slots.forEach(slot -> open.add(slot.slot())));
        return open.build().count();
    }

    /// {@return primaries in order of their slots, each followed by its replicas, then all other
    /// nodes}
    static List<Node> nodes(ClusterSnapshot snapshot, Set<NodeId> drained) {
        Topology topology = snapshot.topology();
        var ordered = new LinkedHashMap<NodeId, ClusterNode>();
        for (ClusterNode primary : topology.primaries()) {
            ordered.put(primary.id(), primary);
            topology.replicasOf(primary.id()).stream()
                    .sorted(Comparator.comparing(ClusterNode::name))
                    .forEach(replica -> ordered.put(replica.id(), replica));
        }
        topology.nodes().forEach(node -> ordered.putIfAbsent(node.id(), node));
        return ordered.values().stream()
                .map(node -> node(snapshot, node, drained.contains(node.id())))
                .toList();
    }

    private static Node node(ClusterSnapshot snapshot, ClusterNode node, boolean drained) {
        HostPort address = node.address();
        var message =
                Node.newBuilder()
                        .setId(node.id().value())
                        .setRole(
                                node.isPrimary()
                                        ? NodeRole.NODE_ROLE_PRIMARY
                                        : NodeRole.NODE_ROLE_REPLICA)
                        .setHealth(health(snapshot, node))
                        .addAllSlots(ranges(node.slots()))
                        .setSlotCount(node.slots().count())
                        .setConfigEpoch(node.configEpoch())
                        .setZone(snapshot.placeOf(node).zone())
                        .setDrained(drained);
        snapshot.lastShardOf(node)
                .ifPresent(primary -> message.setLastShardPrimaryId(primary.id().value()));
        if (node.hostname() != null) {
            message.setHostname(node.hostname());
        }
        if (node.primary() != null) {
            message.setPrimaryId(node.primary().value());
        }
        for (OpenSlot open : node.openSlots()) {
            message.addOpenSlots(openSlot(open));
        }
        if (address == null) {
            return message.build();
        }
        message.setHost(address.host()).setPort(address.port());
        message.setMachine(snapshot.placeOf(node).host());
        var report = snapshot.answerOf(node);
        if (report.isPresent()) {
            message.setKeys(Info.keys(report.get().info()))
                    .setUsedMemoryBytes(report.get().number("used_memory", 0))
                    .setMaxMemoryBytes(report.get().number("maxmemory", 0))
                    .setMaxMemoryPolicy(report.get().info().getOrDefault("maxmemory_policy", ""))
                    .setEvictedKeys(report.get().number("evicted_keys", 0))
                    .setDunlinVersion(report.get().info().getOrDefault("dunlin_version", ""))
                    .setWarmingUp(Info.isWarmingUp(report.get().info()))
                    .setStallsUnavailable(StallReader.obstacle(report.get().info()).orElse(""))
                    .setDunlinCommit(report.get().info().getOrDefault("dunlin_commit", ""))
                    .setVersion(report.get().info().getOrDefault("redis_version", ""));
            if (!node.isPrimary()) {
                message.setReplicationLinkUp(
                        "up".equals(report.get().info().get("master_link_status")));
                lag(snapshot, node, report.get(), message);
            }
        }
        return message.build();
    }

    private static void lag(
            ClusterSnapshot snapshot,
            ClusterNode replica,
            ClusterSnapshot.Report.Answered report,
            Node.Builder message) {
        if (replica.primary() == null) {
            return;
        }
        var primary = snapshot.topology().node(replica.primary());
        if (primary.isEmpty() || primary.get().address() == null) {
            return;
        }
        long received = report.number("slave_repl_offset", -1);
        long written =
                snapshot.answered(primary.get().address())
                        .map(answer -> answer.number("master_repl_offset", -1))
                        .orElse(-1L);
        if (received >= 0 && written >= 0) {
            message.setReplicationLagBytes(Math.max(0, written - received));
        }
    }

    private static NodeHealth health(ClusterSnapshot snapshot, ClusterNode node) {
        if (snapshot.isLoading(node)) {
            return NodeHealth.NODE_HEALTH_LOADING;
        }
        if (node.flags().isFailed()) {
            return NodeHealth.NODE_HEALTH_FAILED;
        }
        if (snapshot.answerOf(node).isEmpty()) {
            return NodeHealth.NODE_HEALTH_UNREACHABLE;
        }
        if (node.flags().isSuspected()) {
            return NodeHealth.NODE_HEALTH_SUSPECTED;
        }
        return node.flags().isHandshake()
                ? NodeHealth.NODE_HEALTH_HANDSHAKE
                : NodeHealth.NODE_HEALTH_ONLINE;
    }

    private static dev.dunlin.controlplane.v1.OpenSlot openSlot(OpenSlot open) {
        var message = dev.dunlin.controlplane.v1.OpenSlot.newBuilder().setSlot(open.slot());
        return switch (open) {
            case OpenSlot.Migrating(int _, var peer) ->
                    message.setMigrating(true).setPeerId(peer.value()).build();
            case OpenSlot.Importing(int _, var peer) -> message.setPeerId(peer.value()).build();
        };
    }

    static Finding finding(dev.dunlin.controlplane.health.Finding finding) {
        return finding(Remark.of(finding));
    }

    static Finding finding(Remark finding) {
        return Finding.newBuilder()
                .setId(finding.id())
                .setSeverity(
                        switch (finding.severity()) {
                            case INFO -> Severity.SEVERITY_INFO;
                            case WARN -> Severity.SEVERITY_WARN;
                            case ERROR -> Severity.SEVERITY_ERROR;
                        })
                .setObject(finding.object())
                .setEvidence(finding.evidence())
                .setRemedy(finding.remedy().line())
                .addAllRemedyArguments(finding.remedy().arguments())
                .setNote(finding.remedy().note())
                .addAllAdvice(
                        AdviceCodec.encodeAll(List.of(finding.seen(), finding.remedy().advice())))
                .build();
    }

    static Plan plan(dev.dunlin.controlplane.workflow.plan.Plan plan) {
        var message =
                Plan.newBuilder()
                        .setId(plan.id())
                        .setKind(plan.kind().name())
                        .setHash(plan.hash())
                        .setFingerprint(plan.fingerprint())
                        .addAllWarnings(plan.warnings())
                        .addAllAdvice(plan.advice())
                        .setSlotsToMove(plan.slotsToMove())
                        .setKeysToMove(plan.keysToMove());
        if (plan.cluster() != null) {
            message.setCluster(identity(plan.cluster()));
        }
        message.addAllMoves(moves(plan))
                .setBytesToMove(plan.bytesToMove())
                .setEtaSeconds(plan.etaSeconds())
                .setMetric(LoadService.metric(plan.metric()));
        plan.stepsOf(Step.ForgetNode.class)
                .forEach(forget -> message.addLeavingAddresses(forget.node().address().toString()));
        for (var shard : plan.shards()) {
            message.addShards(
                    ShardChange.newBuilder()
                            .setPrimaryId(shard.primary().value())
                            .setPrimaryAddress(shard.address())
                            .setSlotsBefore(shard.slotsBefore())
                            .setSlotsAfter(shard.slotsAfter())
                            .setLoadBefore(shard.loadBefore())
                            .setLoadAfter(shard.loadAfter()));
        }
        for (var copy : plan.copies()) {
            DataPosition position = Objects.requireNonNullElse(copy.position(), DataPosition.NONE);
            message.addCopies(
                    ShardCopy.newBuilder()
                            .setSlots(copy.slots().toString())
                            .setNode(copy.node())
                            .setAnswers(copy.position() != null)
                            .setKeys(copy.keys())
                            .setEpoch(position.epoch())
                            .setOffset(position.offset())
                            .setInSync(copy.member())
                            .setChosen(copy.chosen()));
        }
        for (Step.HoldSlots hold : plan.stepsOf(Step.HoldSlots.class)) {
            for (var destination : hold.destinations()) {
                message.getHoldBuilder()
                        .setSerial(hold.serial())
                        .putSlots(
                                destination.node().address().toString(),
                                destination.slots().toString());
            }
        }
        for (Step step : plan.steps()) {
            message.addSteps(step.text());
            if (step instanceof Step.EnableAof enable) {
                message.setAppendfsync(enable.appendfsync());
            }
        }
        return message.build();
    }

    static List<Move> moves(dev.dunlin.controlplane.workflow.plan.Plan plan) {
        return plan.moves().stream()
                .map(move ->
                        Move.newBuilder()
                                .setSourceId(move.source().primary().value())
                                .setSourceAddress(move.sourceName())
                                .setTargetId(move.target().primary().value())
                                .setTargetAddress(move.targetName())
                                .addAllSlots(ranges(move.slots()))
                                .setSlotCount(move.slots().count())
                                .build())
                .toList();
    }

    static Workflow workflow(dev.dunlin.controlplane.workflow.journal.Workflow.Status status) {
        var message =
                Workflow.newBuilder()
                        .setId(status.id())
                        .setKind(status.plan().kind().name())
                        .setState(
                                switch (status.state()) {
                                    case RUNNING -> WorkflowState.WORKFLOW_STATE_RUNNING;
                                    case CANCELLING -> WorkflowState.WORKFLOW_STATE_CANCELLING;
                                    case SUCCEEDED -> WorkflowState.WORKFLOW_STATE_SUCCEEDED;
                                    case FAILED -> WorkflowState.WORKFLOW_STATE_FAILED;
                                    case CANCELLED -> WorkflowState.WORKFLOW_STATE_CANCELLED;
                                })
                        .setPlanId(status.plan().id())
                        .setPlanHash(status.plan().hash())
                        .setReason(status.reason())
                        .setCreatedMs(status.createdMs())
                        .setEndedMs(status.endedMs())
                        .setProgress(progress(status.progress()))
                        .setSlotsPerSecondMax(status.slotsPerSecondMax())
                        .setPaused(status.paused())
                        .setCaller(status.order().caller())
                        .setTitle(status.plan().title())
                        .setUndoes(status.plan().undoes())
                        .setCursor(status.cursor());
        AcceptedLoss.of(status.plan())
                .forEach(loss ->
                        message.addAcceptedLosses("slots " + loss.slots() + ": " + loss.text()));
        var failure = status.failure();
        if (failure != null) {
            message.setError(
                    WorkflowError.newBuilder()
                            .setCode(failure.code())
                            .setText(failure.text())
                            .setStateNow(failure.stateNow())
                            .setNextCommand(failure.nextCommand())
                            .addAllCommandLines(failure.next().commandLines())
                            .addAllAdvice(failure.advice()));
        }
        return message.build();
    }

    private static Progress progress(dev.dunlin.controlplane.workflow.journal.Progress progress) {
        var message =
                Progress.newBuilder()
                        .setStepsDone(progress.stepsDone())
                        .setStepsTotal(progress.stepsTotal())
                        .setCurrentStep(progress.currentStep())
                        .setSlotsDone(progress.slotsDone())
                        .setSlotsTotal(progress.slotsTotal())
                        .setKeysDone(progress.keysDone())
                        .setKeysTotal(progress.keysTotal())
                        .setKeysPerSecond(progress.keysPerSecond())
                        .setSlotsPerSecond(progress.slotsPerSecond())
                        .setStallReason(progress.stallReason())
                        .setRestartAddress(Objects.toString(progress.toRestart(), ""));
        var eta = progress.eta();
        if (eta != null) {
            message.setEta(
                    Eta.newBuilder()
                            .setSeconds(eta.seconds())
                            .setLowSeconds(eta.low())
                            .setHighSeconds(eta.high()));
        }
        return message.build();
    }
}
