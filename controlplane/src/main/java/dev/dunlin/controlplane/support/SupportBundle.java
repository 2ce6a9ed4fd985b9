// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.support;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.base.build.Build;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.OpenSlot;
import dev.dunlin.base.cluster.ProbeResult;
import dev.dunlin.controlplane.events.Event;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeDetails;
import dev.dunlin.controlplane.nodeclient.Reply;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects the parts of a support bundle.
///
/// Add only numbers, constants, ids and addresses of nodes, or what [SafeFields] returns. Never add a sentence from
/// elsewhere: findings, events, steps and errors quote keys, users and what operators have typed.
///
/// Thread: the caller's.
public final class SupportBundle {
    public static final int EVENTS_MAX = 10_000;
    public static final int WORKFLOWS_MAX = 500;

    private static final Logger LOG = LoggerFactory.getLogger(SupportBundle.class);
    private static final Pattern SOURCE_LINE = Pattern.compile("\\w+ at \\w+\\.java:\\d+$");
    private static final int VIEW_NODES_MAX = 100;

    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<Part> parts = new ArrayList<>();
    private final Set<String> members = new TreeSet<>();

    /// One entry of a list in the bundle.
    public record Part(String section, String json) {}

    public SupportBundle() {
        put(
                "versions",
                fields(
                        "program",
                        "control plane",
                        "version",
                        Build.VERSION,
                        "commit",
                        Build.COMMIT,
                        "java",
                        Runtime.version().toString()));
    }

    public List<Part> parts() {
        return List.copyOf(parts);
    }

    /// Call it before findings are added, which name only these nodes.
    public void addNodes(ClusterSnapshot snapshot, Map<HostPort, NodeDetails> details) {
        var disagreeing = Set.copyOf(snapshot.disagreeing());
        for (ClusterNode node : snapshot.topology().nodes()) {
            members.add(node.name());
            attempt("node " + node.name(), () -> addNode(snapshot, node, details, disagreeing));
        }
    }

    /// Lets findings also name the nodes that were declared lost. Call it before findings are added.
    public void allowFormerMembers(List<HostPort> addresses) {
        addresses.forEach(address -> members.add(SafeFields.word(address.toString())));
    }

    /// Records a part that throws as missing, so that the others are still written.
    ///
    /// @param what a constant, or the address of a node
    public void attempt(String what, Runnable part) {
        try {
            part.run();
        } catch (RuntimeException e) {
            LOG.warn("part of a support bundle failed part=\"{}\"", what, e);
            missing(what, e.getClass().getSimpleName());
        }
    }

    /// Same for a list, and for each of its entries.
    public <T> void addEach(String what, Supplier<List<T>> entries, Consumer<T> add) {
        attempt(
                what,
                () ->
                        entries.get()
                                .forEach(entry ->
                                        attempt("one of the " + what, () -> add.accept(entry))));
    }

    private void addNode(
            ClusterSnapshot snapshot,
            ClusterNode node,
            Map<HostPort, NodeDetails> details,
            Set<HostPort> disagreeing) {
        Map<String, Object> entry = line(node);
        entry.put("zone", SafeFields.word(snapshot.placeOf(node).zone()));
        entry.put("machine", SafeFields.word(snapshot.placeOf(node).host()));
        var answer = snapshot.answerOf(node);
        NodeDetails own = answer.isEmpty() ? null : details.get(node.address());
        entry.put("answers", own != null);
        if (own == null) {
            missing(
                    "node " + node.name(),
                    snapshot.silence(node.address())
                            .map(e -> e.reason() + " " + e.text())
                            .orElse(""));
        } else {
            entry.putAll(answers(node, answer.orElseThrow(), own));
            // All views together would grow with the square of the nodes.
            boolean whole = disagreeing.contains(node.address());
            entry.put(
                    "view",
                    answer.orElseThrow().view().stream()
                            .filter(seen ->
                                    whole
                                            || !seen.connected()
                                            || !seen.isUsable()
                                            || seen.flags().isSuspected())
                            .limit(VIEW_NODES_MAX)
                            .map(SupportBundle::line)
                            .toList());
        }
        put("nodes", entry);
    }

    private Map<String, Object> answers(
            ClusterNode node, ClusterSnapshot.Report.Answered answer, NodeDetails details) {
        var info = new HashMap<>(answer.info());
        info.putAll(SafeFields.pairs(details.commandStats().string().lines(), ":"));
        Map<String, Object> entry =
                fields(
                        "info",
                        SafeFields.INFO.filter(info),
                        "clusterInfo",
                        SafeFields.INFO.filter(answer.clusterInfo()));
        if (details.commandStats() instanceof Reply.Failed(String text)) {
            missing("command statistics of " + node.name(), text);
        }
        if (details.config() instanceof Reply.Failed(String text)) {
            missing("settings of " + node.name(), text);
        } else {
            entry.put("settings", SafeFields.SETTINGS.filter(details.settings()));
        }
        if (details.acl() instanceof Reply.Failed(String text)) {
            missing("number of users of " + node.name(), text);
        } else {
            entry.put("users", details.acl().list().size());
        }
        details.probeResults()
                .ifPresentOrElse(
                        results ->
                                entry.put(
                                        "probe",
                                        results.stream().map(SupportBundle::probed).toList()),
                        () ->
                                missing(
                                        "probe of " + node.name(),
                                        details.probe() instanceof Reply.Failed(String text)
                                                ? text
                                                : ""));
        return entry;
    }

    private static Map<String, Object> probed(ProbeResult result) {
        String subject =
                switch (result.kind()) {
                    case BUS_FAILS,
                            REPLICATION_FAILS,
                            SETTING_CHANGES,
                            ADDRESS_UNNAMED,
                            CERTIFICATE_EXPIRY ->
                            SafeFields.word(result.subject());
                    case LOGIN_CHANGES -> SafeFields.WITHHELD;
                    case START_FAILS, REPLICAS_REFUSED, CERTIFICATE_UNFIT -> "";
                };
        return fields(
                "kind",
                result.kind(),
                "subject",
                subject,
                "causes",
                SafeFields.causes(result.text()));
    }

    private static Map<String, Object> line(ClusterNode node) {
        Map<String, Object> line = fields("id", node.id().value(), "address", node.name());
        line.put("flags", node.flags().text());
        line.put("primary", node.primary() == null ? "" : node.primary().value());
        line.put("configEpoch", node.configEpoch());
        line.put("connected", node.connected());
        line.put("slots", node.slots().toString());
        line.put("openSlots", node.openSlots().stream().map(OpenSlot::toString).toList());
        return line;
    }

    /// Records that none of these addresses has shown the cluster.
    public void addUnreadCluster(List<HostPort> addresses, String error) {
        missing("all nodes", error);
        addresses.forEach(
                address -> put("nodes", fields("address", address.toString(), "answers", false)));
    }

    public void add(Finding finding) {
        Map<String, Object> entry = fields("id", finding.check(), "severity", finding.severity());
        entry.put(
                "nodes",
                Stream.of(finding.object().split("[ ,]", -1)).filter(members::contains).toList());
        String[] object = finding.object().split(" ", 2);
        if (finding.object().matches("slots? [-0-9, ]+")) {
            entry.put("slots", object[1]);
        } else if (finding.object().startsWith("setting ")
                && SafeFields.SETTINGS.lists(object[1])) {
            entry.put("setting", object[1]);
        }
        entry.put("causes", SafeFields.causes(finding.evidence()));
        if (finding.check() == Finding.Check.CHECK_FAILED) {
            SOURCE_LINE
                    .matcher(finding.evidence())
                    .results()
                    .forEach(found -> entry.put("error", found.group()));
        }
        put("findings", entry);
    }

    public void add(Event event) {
        String object =
                switch (event.kind()) {
                    case FAILOVER,
                            NODE_JOINED,
                            NODE_LEFT,
                            NODE_DOWN,
                            NODE_UP,
                            NODE_RESTARTED,
                            SLOTS_MOVED,
                            FLUSH,
                            SET_ASIDE,
                            DATA_LOST,
                            LOSS_ACCEPTED,
                            WRITES_DROPPED,
                            BACKUP,
                            LOAD,
                            STALL,
                            CLUSTER_DOWN,
                            CLUSTER_UP,
                            WORKFLOW ->
                            SafeFields.word(event.object());
                    case ORDER -> SafeFields.WITHHELD;
                };
        Map<String, Object> entry = fields("number", event.number(), "time", time(event.unixMs()));
        entry.put("kind", event.kind());
        entry.put("object", object);
        entry.put("details", SafeFields.DETAILS.filter(event.details()));
        put("events", entry);
    }

    public void add(Workflow.Status workflow) {
        Map<String, Object> entry = fields("id", workflow.id(), "kind", workflow.plan().kind());
        entry.put("state", workflow.state());
        entry.put("paused", workflow.paused());
        entry.put("created", time(workflow.createdMs()));
        entry.put("ended", time(workflow.endedMs()));
        entry.put("steps", workflow.plan().steps().size());
        entry.put("stepsDone", workflow.stepsDone());
        workflow.plan().steps().stream()
                .skip(workflow.stepsDone())
                .findFirst()
                .ifPresent(step -> entry.put("nextStep", step.getClass().getSimpleName()));
        entry.put("slots", workflow.progress().slotsTotal());
        entry.put("slotsDone", workflow.progress().slotsDone());
        entry.put("keysDone", workflow.progress().keysDone());
        if (!workflow.progress().stallReason().isEmpty()) {
            entry.put("stalled", SafeFields.causes(workflow.progress().stallReason()));
        }
        Failure failure = workflow.failure();
        if (failure != null) {
            entry.put(
                    "error",
                    fields(
                            "code",
                            SafeFields.word(failure.code()),
                            "causes",
                            SafeFields.causes(failure.text())));
        }
        put("workflows", entry);
    }

    private void missing(String what, String error) {
        put("missing", fields("what", what, "causes", SafeFields.causes(error)));
    }

    private void put(String section, Map<String, Object> entry) {
        parts.add(new Part(section, JSON.valueToTree(entry).toString()));
    }

    private static String time(long unixMs) {
        return unixMs == 0 ? "" : Instant.ofEpochMilli(unixMs).toString();
    }

    private static Map<String, Object> fields(Object... namesAndValues) {
        var fields = new LinkedHashMap<String, Object>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            fields.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return fields;
    }
}
