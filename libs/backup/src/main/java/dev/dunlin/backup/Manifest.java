// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.retention.Census;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// The content of `manifest.json`. Fields may be added; any other change needs a new `format`.
///
/// @param keys how many the cluster had just before the snapshots
/// @param clusterId empty if the source had no identity, as is `clusterName`; older manifests have neither
/// @param archiveSegment the segment at which an archiver began it as a base; else [#NO_ARCHIVE], which is not written
/// @param clockAheadMs how far the nodes' clocks were ahead of the one that named the backup; 0 in older manifests
record Manifest(
        int format,
        String clusterId,
        String clusterName,
        long keys,
        List<ShardFile> shards,
        long archiveSegment,
        long clockAheadMs) {
    static final long NO_ARCHIVE = -1;
    static final int FORMAT = 1;
    private static final ObjectMapper JSON =
            new ObjectMapper()
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

    /// @param slots those that the shard owned, such as `0-5460`
    /// @param source the address of its primary
    /// @param offset of its replication stream
    /// @param databases how many keys each had just before the snapshot; releases up to 1.2.0 did not write it
    record ShardFile(
            String file, String slots, String source, long offset, Map<Integer, Long> databases) {}

    /// @throws IOException when it is not a manifest of this format
    static Manifest parse(byte[] bytes) throws IOException {
        JsonNode tree = JSON.readTree(bytes);
        int format = tree.path("format").asInt();
        if (format != FORMAT || !(tree instanceof ObjectNode fields)) {
            throw new IOException(
                    "it has format " + format + ", and this clusterctl reads format " + FORMAT);
        }
        for (String added : List.of("clusterId", "clusterName")) {
            fields.put(added, fields.path(added).asText(""));
        }
        fields.put("archiveSegment", fields.path("archiveSegment").asLong(NO_ARCHIVE));
        fields.put("clockAheadMs", fields.path("clockAheadMs").asLong(0));
        for (JsonNode shard : fields.path("shards")) {
            if (shard instanceof ObjectNode file && !file.has("databases")) {
                file.putObject("databases");
            }
        }
        return JSON.treeToValue(fields, Manifest.class);
    }

    ClusterTag cluster() {
        return new ClusterTag(clusterId, clusterName);
    }

    /// @param bytes the size of the backup
    Census census(long bytes) {
        Census counted =
                Census.of(
                        bytes,
                        shards.stream()
                                .map(shard ->
                                        Map.entry(SlotSet.parse(shard.slots()), shard.databases()))
                                .toList());
        return counted.keys() == keys ? counted : new Census(keys, bytes, Map.of(), List.of());
    }

    byte[] toBytes() throws IOException {
        ObjectNode fields =
                JSON.createObjectNode()
                        .put("format", format)
                        .put("clusterId", clusterId)
                        .put("clusterName", clusterName)
                        .put("keys", keys)
                        .put("clockAheadMs", clockAheadMs);
        var files = fields.putArray("shards");
        for (ShardFile shard : shards) {
            ObjectNode databases =
                    files.addObject()
                            .put("file", shard.file())
                            .put("slots", shard.slots())
                            .put("source", shard.source())
                            .put("offset", shard.offset())
                            .putObject("databases");
            shard.databases().forEach((number, count) -> databases.put(number.toString(), count));
        }
        if (archiveSegment != NO_ARCHIVE) {
            fields.put("archiveSegment", archiveSegment);
        }
        return (JSON.writerWithDefaultPrettyPrinter().writeValueAsString(fields) + "\n")
                .getBytes(UTF_8);
    }
}
