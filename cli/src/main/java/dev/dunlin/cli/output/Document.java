// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.output;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.ByteString;
import dev.dunlin.backup.ClusterTag;
import dev.dunlin.cli.base.ClusterLabel;
import dev.dunlin.controlplane.v1.ClusterDurability;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.DataCopy;
import dev.dunlin.controlplane.v1.Finding;
import dev.dunlin.controlplane.v1.InSyncSet;
import dev.dunlin.controlplane.v1.KeyLocation;
import dev.dunlin.controlplane.v1.LoadMetric;
import dev.dunlin.controlplane.v1.Move;
import dev.dunlin.controlplane.v1.Node;
import dev.dunlin.controlplane.v1.NodeRole;
import dev.dunlin.controlplane.v1.Plan;
import dev.dunlin.controlplane.v1.RunCheckResponse;
import dev.dunlin.controlplane.v1.ShardChange;
import dev.dunlin.controlplane.v1.ShardCopy;
import dev.dunlin.controlplane.v1.SlotRange;
import dev.dunlin.controlplane.v1.StandbyStatus;
import dev.dunlin.controlplane.v1.Workflow;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Results for programs: `{apiVersion, kind, metadata, spec, status}`.
///
/// Fields may be added; none is renamed or removed without a new `apiVersion`.
public final class Document {
    /// The version of these documents.
    public static final String API_VERSION = "clusterctl.dunlin.dev/v1";

    private Document() {}

    /// {@return the document in this format, with a line feed at the end}
    public static String render(OutputFormat format, Map<String, Object> document) {
        ObjectMapper mapper =
                switch (format) {
                    case TABLE -> throw new IllegalArgumentException("a table is not a document");
                    case JSON ->
                            JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();
                    case YAML -> YamlQuoting.mapper();
                };
        try {
            String text = mapper.writeValueAsString(document);
            return text.endsWith("\n") ? text : text + "\n";
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("maps, lists, strings and numbers can be written", e);
        }
    }

    /// {@return the document on one line, for streams}
    public static String renderLine(Map<String, Object> document) {
        try {
            return JsonMapper.builder().build().writeValueAsString(document);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("maps, lists, strings and numbers can be written", e);
        }
    }

    /// {@return a document with only its version and kind; the caller adds `metadata`, `spec` and
    /// `status`}
    public static Map<String, Object> of(String kind) {
        var document = new LinkedHashMap<String, Object>();
        document.put("apiVersion", API_VERSION);
        document.put("kind", kind);
        return document;
    }

    /// {@return a map of names and values, in this order}
    public static Map<String, Object> map(Object... pairs) {
        var map = new LinkedHashMap<String, Object>();
        for (int i = 0; i < pairs.length; i += 2) {
            map.put((String) pairs[i], pairs[i + 1]);
        }
        return map;
    }

    /// {@return `metadata` with the id and the name, if the cluster has an identity}
    public static Map<String, Object> withCluster(
            Map<String, Object> metadata, ClusterTag cluster) {
        if (cluster.isKnown()) {
            metadata.putAll(map("clusterId", cluster.id(), "clusterName", cluster.name()));
        }
        return metadata;
    }

    public static Map<String, Object> of(ClusterStatus status) {
        var document = of("ClusterStatus");
        document.put(
                "metadata",
                withCluster(
                        map("fingerprint", status.getFingerprint()),
                        ClusterLabel.tag(status.getCluster())));
        var state =
                map(
                        "healthy", status.getHealthy(),
                        "health", Health.of(status).text(),
                        "slotsAssigned", status.getSlotsAssigned(),
                        "slotsOk", status.getSlotsOk(),
                        "openSlots", status.getOpenSlots(),
                        "currentEpoch", status.getCurrentEpoch(),
                        "nodes", status.getNodesList().stream().map(Document::node).toList(),
                        "findings", findings(status.getFindingsList()),
                        "running", status.getRunningList().stream().map(Document::of).toList());
        if (status.hasDurability()) {
            state.put("durability", durability(status.getDurability()));
        }
        if (status.hasEndpoints()) {
            var endpoints = status.getEndpoints();
            state.put(
                    "endpoints",
                    map(
                            "urls",
                            List.copyOf(endpoints.getUrlsList()),
                            "replicaUrls",
                            List.copyOf(endpoints.getReplicaUrlsList()),
                            "sentinels",
                            List.copyOf(endpoints.getSentinelsList()),
                            "sentinelPrimaryName",
                            endpoints.getSentinelPrimaryName()));
        }
        if (status.hasStandby()) {
            state.put("standby", standby(status.getStandby()));
        }
        if (status.hasArchiveLagSeconds()) {
            state.put("archiveLagSeconds", status.getArchiveLagSeconds());
        }
        if (!status.getUpkeep().isEmpty()) {
            state.put("upkeep", status.getUpkeep());
        }
        document.put("status", state);
        return document;
    }

    private static Map<String, Object> node(Node node) {
        var map =
                map(
                        "id", node.getId(),
                        "address", Words.address(node),
                        "role", Words.role(node.getRole()),
                        "health", Words.health(node.getHealth()),
                        "slots", Words.ranges(node.getSlotsList()),
                        "slotCount", node.getSlotCount(),
                        "configEpoch", node.getConfigEpoch());
        if (!node.getHostname().isEmpty()) {
            map.put("hostname", node.getHostname());
        }
        if (node.getRole() == NodeRole.NODE_ROLE_REPLICA) {
            map.put("primary", node.getPrimaryId());
        }
        if (node.hasKeys()) {
            map.put("keys", node.getKeys());
            map.put("usedMemoryBytes", node.getUsedMemoryBytes());
            map.put("version", node.getVersion());
        }
        if (!node.getDunlinVersion().isEmpty()) {
            map.put("dunlinVersion", node.getDunlinVersion());
        }
        if (!node.getDunlinCommit().isEmpty()) {
            map.put("dunlinCommit", node.getDunlinCommit());
        }
        if (!node.getZone().isEmpty()) {
            map.put("zone", node.getZone());
        }
        if (node.getWarmingUp()) {
            map.put("warmingUp", true);
        }
        if (node.getDrained()) {
            map.put("drained", true);
        }
        if (node.hasMaxMemoryBytes()) {
            map.put("maxMemoryBytes", node.getMaxMemoryBytes());
            map.put("maxMemoryPolicy", node.getMaxMemoryPolicy());
            map.put("evictedKeys", node.getEvictedKeys());
        }
        if (node.hasReplicationLinkUp()) {
            map.put("replicationLinkUp", node.getReplicationLinkUp());
        }
        if (node.hasReplicationLagBytes()) {
            map.put("replicationLagBytes", node.getReplicationLagBytes());
        }
        return map;
    }

    public static List<Map<String, Object>> findings(List<Finding> findings) {
        var list = new ArrayList<Map<String, Object>>();
        for (Finding finding : findings) {
            list.add(
                    map(
                            "id",
                            finding.getId(),
                            "severity",
                            Words.severity(finding.getSeverity()),
                            "object",
                            finding.getObject(),
                            "evidence",
                            finding.getEvidence(),
                            "remedy",
                            finding.getRemedy(),
                            "remedyArguments",
                            List.copyOf(finding.getRemedyArgumentsList()),
                            "note",
                            finding.getNote()));
        }
        return list;
    }

    /// {@return the result of a check}
    public static Map<String, Object> ofFindings(RunCheckResponse result, boolean healthy) {
        var state =
                map(
                        "healthy",
                        healthy,
                        "health",
                        Health.of(result.getFindingsList()).text(),
                        "checksRun",
                        result.getChecksRun(),
                        "findings",
                        findings(result.getFindingsList()));
        if (result.hasDurability()) {
            state.put("durability", durability(result.getDurability()));
        }
        state.put("inventory", inventory(result.getInventoryList()));
        state.put(
                "places",
                result.getPlacesList().stream()
                        .map(place ->
                                map(
                                        "kind",
                                        place.getKind(),
                                        "name",
                                        place.getName(),
                                        "nodes",
                                        List.copyOf(place.getNodesList()),
                                        "survivesLoss",
                                        place.getStops().isEmpty(),
                                        "reason",
                                        place.getStops(),
                                        "stopsAfterFailover",
                                        place.getStopsAfterFailover()))
                        .toList());
        var document = of("CheckResult");
        document.put("status", state);
        return document;
    }

    /// {@return the durability of a cluster} It lists no shards while all are async.
    public static Map<String, Object> ofDurability(ClusterStatus status) {
        var document = of("Durability");
        document.put(
                "status",
                status.hasDurability()
                        ? durability(status.getDurability())
                        : map("mode", "async", "shards", List.of()));
        return document;
    }

    private static Map<String, Object> standby(StandbyStatus standby) {
        var fields =
                map(
                        "role",
                        standby.getRole(),
                        "generation",
                        standby.getGeneration(),
                        "incompleteSlots",
                        standby.getIncompleteSlots());
        if (standby.hasLagSeconds()) {
            fields.put("lagSeconds", standby.getLagSeconds());
        }
        return fields;
    }

    private static Map<String, Object> durability(ClusterDurability durability) {
        return map(
                "mode",
                durability.getMode(),
                "shards",
                durability.getShardsList().stream().map(Document::inSyncSet).toList());
    }

    private static List<Map<String, Object>> inventory(List<DataCopy> copies) {
        var rows = new ArrayList<Map<String, Object>>();
        for (DataCopy copy : copies) {
            var row =
                    map(
                            "slots",
                            copy.getSlots(),
                            "kind",
                            copy.getKind(),
                            "state",
                            copy.getState(),
                            "place",
                            copy.getPlace(),
                            "newest",
                            copy.getNewest());
            if (!copy.getName().isEmpty()) {
                row.put("name", copy.getName());
            }
            if (copy.hasKeys()) {
                row.put("keys", copy.getKeys());
            }
            if (copy.hasTimeMs()) {
                row.putAll(map("timeMs", copy.getTimeMs(), "ageMs", copy.getAgeMs()));
            }
            rows.add(row);
        }
        return rows;
    }

    private static Map<String, Object> inSyncSet(InSyncSet shard) {
        var map = map("primary", shard.getPrimaryId(), "mode", shard.getMode());
        if (shard.getMinCopies() > 0) {
            map.put("strength", shard.getStrength());
            map.put("minCopies", shard.getMinCopies());
            map.put("members", List.copyOf(shard.getMemberIdsList()));
            map.put("keepers", List.copyOf(shard.getKeeperIdsList()));
            map.put("complete", shard.getComplete());
            map.put("waitsFor", shard.getWaitsFor());
            map.put("lossesAccepted", shard.getLossesAccepted());
        }
        if (shard.hasCommitLatencyMicroseconds()) {
            map.put("commitLatencyMicroseconds", shard.getCommitLatencyMicroseconds());
        }
        if (shard.hasCommitP99Microseconds()) {
            map.put("commitP99Microseconds", shard.getCommitP99Microseconds());
        }
        return map;
    }

    private static List<Map<String, Object>> moves(List<Move> moves) {
        return moves.stream()
                .map(move ->
                        map(
                                "source",
                                move.getSourceAddress(),
                                "target",
                                move.getTargetAddress(),
                                "slots",
                                Words.ranges(move.getSlotsList()),
                                "slotCount",
                                move.getSlotCount()))
                .toList();
    }

    public static Map<String, Object> of(Plan plan) {
        var shards = new ArrayList<Map<String, Object>>();
        for (ShardChange shard : plan.getShardsList()) {
            shards.add(
                    map(
                            "primary",
                            shard.getPrimaryAddress(),
                            "slotsBefore",
                            shard.getSlotsBefore(),
                            "slotsAfter",
                            shard.getSlotsAfter()));
            if (plan.getMetric() != LoadMetric.LOAD_METRIC_UNSPECIFIED) {
                shards.getLast()
                        .putAll(
                                map(
                                        "loadBefore",
                                        shard.getLoadBefore(),
                                        "loadAfter",
                                        shard.getLoadAfter()));
            }
        }
        var copies = new ArrayList<Map<String, Object>>();
        for (ShardCopy copy : plan.getCopiesList()) {
            copies.add(
                    map(
                            "slots",
                            copy.getSlots(),
                            "node",
                            copy.getNode(),
                            "answers",
                            copy.getAnswers(),
                            "chosen",
                            copy.getChosen()));
            if (copy.getAnswers()) {
                copies.getLast()
                        .putAll(
                                map(
                                        "keys",
                                        copy.getKeys(),
                                        "epoch",
                                        copy.getEpoch(),
                                        "offset",
                                        copy.getOffset(),
                                        "inSync",
                                        copy.getInSync()));
            }
        }
        var document = of("Plan");
        document.put(
                "metadata",
                withCluster(
                        map(
                                "id", plan.getId(),
                                "hash", plan.getHash(),
                                "fingerprint", plan.getFingerprint()),
                        ClusterLabel.tag(plan.getCluster())));
        document.put(
                "spec",
                map(
                        "kind",
                        plan.getKind(),
                        "steps",
                        List.copyOf(plan.getStepsList()),
                        "moves",
                        moves(plan.getMovesList()),
                        "by",
                        Words.metric(plan.getMetric())));
        document.put(
                "status",
                map(
                        "slotsToMove",
                        plan.getSlotsToMove(),
                        "keysToMove",
                        plan.getKeysToMove(),
                        "bytesToMove",
                        plan.getBytesToMove(),
                        "etaSeconds",
                        rounded(plan.getEtaSeconds()),
                        "shards",
                        shards,
                        "warnings",
                        List.copyOf(plan.getWarningsList())));
        if (!copies.isEmpty()) {
            document.put("copies", copies);
        }
        if (plan.getInventoryCount() > 0) {
            document.put("inventory", inventory(plan.getInventoryList()));
        }
        return document;
    }

    public static Map<String, Object> of(Workflow workflow) {
        var progress = workflow.getProgress();
        var status =
                map(
                        "state", Words.state(workflow.getState()),
                        "createdMs", workflow.getCreatedMs(),
                        "endedMs", workflow.getEndedMs(),
                        "progress",
                                map(
                                        "stepsDone", progress.getStepsDone(),
                                        "stepsTotal", progress.getStepsTotal(),
                                        "currentStep", progress.getCurrentStep(),
                                        "slotsDone", progress.getSlotsDone(),
                                        "slotsTotal", progress.getSlotsTotal(),
                                        "keysDone", progress.getKeysDone(),
                                        "keysTotal", progress.getKeysTotal(),
                                        "keysPerSecond", rounded(progress.getKeysPerSecond()),
                                        "slotsPerSecond", rounded(progress.getSlotsPerSecond()),
                                        "stallReason", progress.getStallReason()));
        if (workflow.getMovesCount() > 0) {
            status.put("moves", moves(workflow.getMovesList()));
        }
        if (workflow.getPaused()) {
            status.put("paused", true);
        }
        if (workflow.getAcceptedLossesCount() > 0) {
            status.put("acceptedLosses", List.copyOf(workflow.getAcceptedLossesList()));
        }
        if (progress.hasEta()) {
            status.put(
                    "eta",
                    map(
                            "seconds", rounded(progress.getEta().getSeconds()),
                            "lowSeconds", rounded(progress.getEta().getLowSeconds()),
                            "highSeconds", rounded(progress.getEta().getHighSeconds())));
        }
        if (workflow.hasError()) {
            status.put(
                    "error",
                    map(
                            "code",
                            workflow.getError().getCode(),
                            "text",
                            workflow.getError().getText(),
                            "stateNow",
                            workflow.getError().getStateNow(),
                            "nextCommand",
                            workflow.getError().getNextCommand(),
                            "commandLines",
                            List.copyOf(workflow.getError().getCommandLinesList())));
        }
        var document = of("Workflow");
        document.put("metadata", map("id", workflow.getId()));
        document.put(
                "spec",
                map(
                        "kind",
                        workflow.getKind(),
                        "planId",
                        workflow.getPlanId(),
                        "planHash",
                        workflow.getPlanHash(),
                        "reason",
                        workflow.getReason(),
                        "caller",
                        workflow.getCaller(),
                        "slotsPerSecondMax",
                        workflow.getSlotsPerSecondMax()));
        document.put("status", status);
        return document;
    }

    /// {@return where a key is}
    public static Map<String, Object> of(String key, KeyLocation location) {
        var document = of("KeyLocation");
        document.put("spec", map("key", key));
        document.put(
                "status",
                map(
                        "slot",
                        location.getSlot(),
                        "nodes",
                        location.getNodesList().stream().map(Document::node).toList()));
        return document;
    }

    /// {@return bytes as a string, or as `{base64: ...}` if they are not UTF-8}
    public static Object bytes(ByteString bytes) {
        return bytes.isValidUtf8()
                ? bytes.toStringUtf8()
                : Map.of("base64", Base64.getEncoder().encodeToString(bytes.toByteArray()));
    }

    /// {@return a list of documents of one kind}
    public static Map<String, Object> list(String kind, List<Map<String, Object>> items) {
        var document = of(kind);
        document.put("items", items);
        return document;
    }

    /// {@return the value with one digit after the point}
    public static double rounded(double value) {
        return Double.parseDouble(String.format(Locale.ROOT, "%.1f", value));
    }

    static String range(SlotRange range) {
        return range.getFirst() == range.getLast()
                ? Integer.toString(range.getFirst())
                : range.getFirst() + "-" + range.getLast();
    }
}
