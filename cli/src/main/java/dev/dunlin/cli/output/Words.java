// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.output;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.text.Escapes;
import dev.dunlin.controlplane.v1.LoadMetric;
import dev.dunlin.controlplane.v1.Node;
import dev.dunlin.controlplane.v1.NodeHealth;
import dev.dunlin.controlplane.v1.NodeRole;
import dev.dunlin.controlplane.v1.Severity;
import dev.dunlin.controlplane.v1.SlotRange;
import dev.dunlin.controlplane.v1.WorkflowState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// How values are written, the same in tables and documents.
public final class Words {
    private static final int KIB = 1024;
    private static final int SHORT_ID = 8;

    private Words() {}

    public static String role(NodeRole role) {
        return switch (role) {
            case NODE_ROLE_PRIMARY -> "primary";
            case NODE_ROLE_REPLICA -> "replica";
            case NODE_ROLE_UNSPECIFIED, UNRECOGNIZED -> "unknown";
        };
    }

    public static String health(NodeHealth health) {
        return switch (health) {
            case NODE_HEALTH_ONLINE -> "online";
            case NODE_HEALTH_SUSPECTED -> "suspected";
            case NODE_HEALTH_FAILED -> "failed";
            case NODE_HEALTH_UNREACHABLE -> "unreachable";
            case NODE_HEALTH_LOADING -> "loading";
            case NODE_HEALTH_HANDSHAKE -> "handshake";
            case NODE_HEALTH_UNSPECIFIED, UNRECOGNIZED -> "unknown";
        };
    }

    public static String severity(Severity severity) {
        return switch (severity) {
            case SEVERITY_INFO -> "info";
            case SEVERITY_WARN -> "warn";
            case SEVERITY_ERROR -> "error";
            case SEVERITY_UNSPECIFIED, UNRECOGNIZED -> "unknown";
        };
    }

    public static String state(WorkflowState state) {
        return switch (state) {
            case WORKFLOW_STATE_RUNNING -> "RUNNING";
            case WORKFLOW_STATE_CANCELLING -> "CANCELLING";
            case WORKFLOW_STATE_SUCCEEDED -> "SUCCEEDED";
            case WORKFLOW_STATE_FAILED -> "FAILED";
            case WORKFLOW_STATE_CANCELLED -> "CANCELLED";
            case WORKFLOW_STATE_UNSPECIFIED, UNRECOGNIZED -> "UNKNOWN";
        };
    }

    /// {@return `HOST:PORT`, as plans and workflows name a node}
    public static String address(Node member) {
        return HostPort.text(member.getHost(), member.getPort());
    }

    /// {@return the word for `--by`}
    public static String metric(LoadMetric metric) {
        return switch (metric) {
            case LOAD_METRIC_MEMORY -> "memory";
            case LOAD_METRIC_OPS -> "ops";
            case LOAD_METRIC_CPU -> "cpu";
            case LOAD_METRIC_UNSPECIFIED, UNRECOGNIZED -> "slots";
        };
    }

    /// {@return a share such as `12.5%`}
    public static String percent(double share) {
        return String.format(Locale.ROOT, "%.1f%%", 100 * share);
    }

    /// {@return a time in UTC, to the second}
    public static String time(long unixMs) {
        return Instant.ofEpochMilli(unixMs).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /// {@return a key as text; bytes that are not UTF-8 are written as `\xNN`}
    public static String key(ByteString key) {
        return key.isValidUtf8()
                ? key.toStringUtf8()
                : Escapes.hex(key.toString(ISO_8859_1), c -> c > 0x7f);
    }

    /// {@return `REBALANCE_SLOTS` as `rebalance slots`}
    public static String kind(String kind) {
        return kind.toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /// {@return the ranges as CLUSTER NODES prints them, such as `0-5460 7000`}
    public static String ranges(List<SlotRange> ranges) {
        return ranges.stream().map(Document::range).collect(Collectors.joining(" "));
    }

    /// {@return the ranges, cut after the first few when there are many}
    public static String rangesShort(List<SlotRange> ranges, int most) {
        if (ranges.size() <= most) {
            return ranges.isEmpty() ? "-" : ranges(ranges);
        }
        return ranges(ranges.subList(0, most)) + " +" + (ranges.size() - most) + " more";
    }

    /// {@return the first characters of an id}
    public static String shortId(String id) {
        return id.length() <= SHORT_ID ? id : id.substring(0, SHORT_ID);
    }

    /// {@return a size such as `1.5M`}
    public static String bytes(long bytes) {
        if (bytes < KIB) {
            return bytes + "B";
        }
        double value = bytes;
        int unit = -1;
        while (value >= KIB && unit < 4) {
            value /= KIB;
            unit++;
        }
        return String.format(Locale.ROOT, "%.1f%c", value, "KMGTP".charAt(unit));
    }

    /// {@return a duration such as `8s`, `2m05s` or `1h03m`}
    public static String duration(double seconds) {
        long whole = Math.round(Math.max(0, seconds));
        if (whole < 60) {
            return whole + "s";
        }
        if (whole < 3600) {
            return String.format(Locale.ROOT, "%dm%02ds", whole / 60, whole % 60);
        }
        return String.format(Locale.ROOT, "%dh%02dm", whole / 3600, whole % 3600 / 60);
    }

    /// {@return the text with control characters as `\xNN`, so that it stays on its line and cannot steer a terminal}
    public static String printable(String text) {
        return Escapes.hex(text, Character::isISOControl);
    }

    /// {@return `1 slot`, `2 slots`}
    public static String count(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /// {@return a lag or a pause, with a finer unit than [#duration] for short ones}
    public static String lag(long ms) {
        return ms < 10_000 ? String.format(Locale.ROOT, "%.2f s", ms / 1e3) : duration(ms / 1e3);
    }
}
