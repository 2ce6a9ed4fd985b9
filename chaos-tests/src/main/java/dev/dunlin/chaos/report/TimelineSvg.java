// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.report;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.FaultSpan;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Operation;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.RunContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// What happened in one run, on one time axis: faults as bars, then a lane for each node with its role and its acknowledgements, then which
/// slots were served, and the latency.
final class TimelineSvg {
    private static final double WIDTH = 1180;
    private static final double LEFT = 70;
    private static final double LANE = 30;
    private static final double ROW = 16;
    private static final double LATENCY = 70;
    private static final int BUCKETS = 275;
    private static final double BUCKET = (WIDTH - LEFT - 10) / BUCKETS;
    private static final double LETTER = 6.1;

    private final Evidence evidence;
    private final long endNs;
    private final Set<Operation> lost;
    private final List<Operation> operations;
    private final Svg svg = new Svg();
    private double y = 6;

    private TimelineSvg(Evidence evidence) {
        this.evidence = evidence;
        endNs = Math.max(1, evidence.history().trafficEndNs());
        lost = new HashSet<>(evidence.lost());
        operations =
                evidence.history().operations().stream()
                        .filter(each -> each.invokeNs() < endNs)
                        .toList();
    }

    /// {@return a picture that needs nothing but the style sheet}
    static String draw(Evidence evidence) {
        var timeline = new TimelineSvg(evidence);
        timeline.drawLegend();
        timeline.drawFaults();
        timeline.drawNodes();
        timeline.drawSlots();
        timeline.drawLatency();
        timeline.drawAxis();
        return timeline.svg.picture(WIDTH, timeline.y + 24, "timeline of the run");
    }

    private void drawLegend() {
        String[] styles = {
            "fault", "primary", "replica", "silent", "ack", "lost", "served", "unserved"
        };
        String[] texts = {
            "fault",
            "primary",
            "replica",
            "no answer",
            "acknowledged",
            "acknowledged, then lost",
            "slot served",
            "not served"
        };
        double x = LEFT;
        for (int index = 0; index < styles.length; index++) {
            svg.rect(styles[index], x, y, 18, 12, 2);
            svg.text("", x + 23, y + 10, "start", texts[index]);
            x += 46 + texts[index].length() * LETTER;
        }
        y += 26;
    }

    /// Each fault goes into the first row that has room for its bar and its name.
    private void drawFaults() {
        List<Double> rowEnds = new ArrayList<>();
        for (FaultSpan fault : evidence.history().faults()) {
            if (!fault.effective()) {
                continue;
            }
            String label =
                    fault.name()
                            + (fault.nodes().size() > 3
                                    ? ""
                                    : " " + String.join(",", fault.nodes()));
            double from = x(fault.startNs());
            double to = Math.max(from + 2, x(fault.endNs()));
            double labelX = Math.min(from, WIDTH - label.length() * LETTER);
            int row =
                    IntStream.range(0, rowEnds.size())
                            .filter(each -> rowEnds.get(each) < labelX)
                            .findFirst()
                            .orElse(rowEnds.size());
            if (row == rowEnds.size()) {
                rowEnds.add(0.0);
            }
            rowEnds.set(row, Math.max(to, labelX + label.length() * LETTER) + 4);
            svg.text("small", labelX, y + row * (ROW + 4) + 9, "start", label);
            svg.rect("fault", from, y + row * (ROW + 4) + 12, to - from, 4, 1);
        }
        y += rowEnds.size() * (ROW + 4) + 6;
    }

    private void drawNodes() {
        Map<String, List<Operation>> byNode =
                History.group(operations.stream().filter(Operation::ok).toList(), Operation::node);
        Map<String, List<Event>> roles = new TreeMap<>();
        evidence.history()
                .observed(Event.ROLE)
                .forEach(role ->
                        roles.computeIfAbsent(
                                        role.detail() + " " + role.key(), _ -> new ArrayList<>())
                                .add(role));
        if (roles.isEmpty()) {
            byNode.keySet().forEach(node -> roles.put("0 " + node, List.of()));
        }
        double most =
                Math.max(
                        1,
                        byNode.values().stream()
                                .flatMapToInt(ofNode -> Arrays.stream(count(ofNode, _ -> true)))
                                .max()
                                .orElse(1));
        roles.forEach((label, events) -> {
            String[] shardAndNode = label.split(" ", 2);
            svg.text("", LEFT - 8, y + 13, "end", shardAndNode[1]);
            svg.text("soft small", LEFT - 8, y + 25, "end", "shard " + shardAndNode[0]);
            for (int index = 0; index < events.size(); index++) {
                double from = x(events.get(index).timeNs());
                double to = x(index + 1 < events.size() ? events.get(index + 1).timeNs() : endNs);
                svg.rect(
                        String.valueOf(events.get(index).value())
                                .split(":", -1)[0]
                                .replace("empty", "replica"),
                        from,
                        y,
                        to - from,
                        LANE,
                        2);
            }
            List<Operation> ofNode = byNode.getOrDefault(shardAndNode[1], List.of());
            int[] acknowledged = count(ofNode, _ -> true);
            int[] gone = count(ofNode, lost::contains);
            for (int bucket = 0; bucket < BUCKETS; bucket++) {
                double height =
                        gone[bucket] > 0
                                ? LANE
                                : (LANE - 6) * Math.sqrt(acknowledged[bucket] / most);
                if (height > 0) {
                    svg.rect(
                            gone[bucket] > 0 ? "lost" : "ack",
                            LEFT + bucket * BUCKET,
                            y + LANE - height,
                            BUCKET - 1,
                            height,
                            0);
                }
            }
            y += LANE + 4;
        });
    }

    /// A slot is not served while writes are tried and none is acknowledged and kept.
    private void drawSlots() {
        y += 6;
        History.group(
                        operations.stream()
                                .filter(each -> each.write() && !each.tag().isEmpty())
                                .toList(),
                        Operation::tag)
                .forEach((tag, writes) -> {
                    svg.text(
                            "soft small", LEFT - 8, y + 7, "end", "slot " + RunContext.slotOf(tag));
                    svg.rect("unserved", LEFT, y, BUCKETS * BUCKET, 7, 0);
                    long[] times =
                            writes.stream()
                                    .filter(each -> each.ok() && !lost.contains(each))
                                    .mapToLong(Operation::completeNs)
                                    .sorted()
                                    .toArray();
                    long gapNs = evidence.settings().nodeTimeoutMs() * 250_000;
                    for (int first = 0, last = 0; first < times.length; first = ++last) {
                        while (last + 1 < times.length && times[last + 1] - times[last] < gapNs) {
                            last++;
                        }
                        double from = first == 0 && times[0] < gapNs ? LEFT : x(times[first]);
                        svg.rect("served", from, y, Math.max(1, x(times[last]) - from), 7, 0);
                    }
                    y += 11;
                });
    }

    /// Median and maximum of the acknowledged operations, on a logarithmic scale from 0.1 ms to 5 s.
    private void drawLatency() {
        y += 12;
        List<String> labels = List.of("0.1 ms", "1 ms", "10 ms", "100 ms", "1 s");
        for (int power = 0; power < labels.size(); power++) {
            double at = latencyY(Math.pow(10, power - 1));
            svg.line("grid", LEFT, at, LEFT + BUCKETS * BUCKET, at);
            svg.text("soft small", LEFT - 8, at + 4, "end", labels.get(power));
        }
        operations.stream()
                .filter(each -> each.ok() && !each.function().equals(Event.WAIT))
                .filter(each -> !each.function().startsWith(Event.REPORTED))
                .collect(
                        Collectors.groupingBy(
                                this::bucket,
                                TreeMap::new,
                                Collectors.mapping(
                                        each -> (each.completeNs() - each.invokeNs()) / 1e6,
                                        Collectors.toList())))
                .forEach((bucket, latencies) -> {
                    Distribution all = Distribution.of(latencies);
                    svg.circle(
                            "latencymax",
                            LEFT + (bucket + 0.5) * BUCKET,
                            latencyY(all.max()),
                            1.5,
                            "");
                    svg.circle(
                            "latency",
                            LEFT + (bucket + 0.5) * BUCKET,
                            latencyY(all.median()),
                            1.5,
                            "");
                });
        y += LATENCY;
        svg.text("soft small", WIDTH - 10, y - 3, "end", "latency: median and maximum");
    }

    private void drawAxis() {
        long seconds = endNs / 1_000_000_000;
        long step =
                LongStream.of(1, 2, 5, 10, 30, 60)
                        .filter(each -> seconds / each <= 15)
                        .findFirst()
                        .orElse(300);
        for (long second = 0; second <= seconds; second += step) {
            svg.line("axis", x(second * 1_000_000_000), y, x(second * 1_000_000_000), y + 5);
            svg.text("soft small", x(second * 1_000_000_000), y + 17, "middle", second + " s");
        }
    }

    private int[] count(List<Operation> acknowledged, Predicate<Operation> wanted) {
        int[] counts = new int[BUCKETS];
        acknowledged.stream().filter(wanted).forEach(each -> counts[bucket(each)]++);
        return counts;
    }

    private int bucket(Operation acknowledged) {
        return (int) Math.min(BUCKETS - 1, acknowledged.completeNs() * BUCKETS / endNs);
    }

    private double x(long timeNs) {
        return LEFT + BUCKETS * BUCKET * Math.min(timeNs, endNs) / endNs;
    }

    private double latencyY(double ms) {
        return y + LATENCY * (1 - (Math.clamp(Math.log10(ms), -1, 3.7) + 1) / 4.7);
    }
}
