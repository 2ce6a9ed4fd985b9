// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.controlplane.load.BigKeyScan;
import dev.dunlin.controlplane.load.KeySum;
import dev.dunlin.controlplane.load.KeySums;
import dev.dunlin.controlplane.load.Metric;
import dev.dunlin.controlplane.load.ShardUsage;
import dev.dunlin.controlplane.load.Usage;
import dev.dunlin.controlplane.load.UserUsage;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.v1.BigKey;
import dev.dunlin.controlplane.v1.BigKeys;
import dev.dunlin.controlplane.v1.ClusterLoad;
import dev.dunlin.controlplane.v1.FindBigKeysRequest;
import dev.dunlin.controlplane.v1.GetLoadRequest;
import dev.dunlin.controlplane.v1.HotKey;
import dev.dunlin.controlplane.v1.LoadMetric;
import dev.dunlin.controlplane.v1.LoadServiceGrpc;
import dev.dunlin.controlplane.v1.ShardLoad;
import dev.dunlin.controlplane.v1.SlotLoad;
import dev.dunlin.controlplane.v1.UserLoads;
import dev.dunlin.controlplane.workflow.Changes;
import dev.dunlin.controlplane.workflow.LoadChanges;
import dev.dunlin.controlplane.workflow.plan.Refused;
import io.grpc.stub.StreamObserver;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `LoadService` of the API.
public final class LoadService extends LoadServiceGrpc.LoadServiceImplBase {
    private static final int WINDOW_MS_DEFAULT = 2000;
    private static final int BIG_KEYS_DEFAULT = 20;
    private static final int BIG_KEYS_MAX = 1000;
    private static final int USERS_MAX = 1000;
    private static final int NAME_BYTES_MAX = 1024;
    private static final long PROGRESS_NS = 250_000_000L;

    private final Changes changes;
    private final LoadChanges load;

    public LoadService(Changes changes) {
        this.changes = changes;
        this.load = new LoadChanges(changes);
    }

    static Metric metric(LoadMetric metric) throws Refused {
        return switch (metric) {
            case LOAD_METRIC_MEMORY -> Metric.MEMORY;
            case LOAD_METRIC_OPS, LOAD_METRIC_UNSPECIFIED -> Metric.OPS;
            case LOAD_METRIC_CPU -> Metric.CPU;
            case UNRECOGNIZED ->
                    throw new Refused(
                            Refused.Code.INVALID,
                            "this control plane does not know that metric",
                            clusterctl("rebalance --help"));
        };
    }

    static LoadMetric metric(@Nullable Metric metric) {
        return metric == null
                ? LoadMetric.LOAD_METRIC_UNSPECIFIED
                : LoadMetric.valueOf("LOAD_METRIC_" + metric.name());
    }

    @Override
    public void get(GetLoadRequest request, StreamObserver<ClusterLoad> observer) {
        Replies.unary(
                observer,
                () -> {
                    Metric order = metric(request.getOrder());
                    int windowMs =
                            request.getWindowMs() == 0 ? WINDOW_MS_DEFAULT : request.getWindowMs();
                    List<ShardUsage> shards =
                            load.measure(changes.snapshot(), windowMs, request.getKeysMax());
                    var reply = ClusterLoad.newBuilder();
                    if (request.getUsersMax() > 0) {
                        reply.setUsers(users(shards, Math.min(request.getUsersMax(), USERS_MAX)));
                    }
                    return reply.setWindowMs(windowMs)
                            .addAllShards(shards.stream().map(LoadService::shard).toList())
                            .addAllSlots(slots(shards, order, Math.max(0, request.getSlotsMax())))
                            .addAllKeys(keys(shards, order, request.getKeysMax()))
                            .build();
                });
    }

    private static ShardLoad shard(ShardUsage shard) {
        var message = ShardLoad.newBuilder();
        Optional.ofNullable(shard.dataBytes()).ifPresent(message::setDataBytes);
        return message.setPrimaryAddress(shard.primary().name())
                .setSlotCount(shard.primary().slots().count())
                .setUsage(usage(shard.total()))
                .setProblem(shard.problem())
                .build();
    }

    private static UserLoads users(List<ShardUsage> shards, int limit) {
        List<UserUsage> users = UserUsage.of(shards);
        var message = UserLoads.newBuilder().setOmitted(Math.max(0, users.size() - limit));
        for (UserUsage user : users.subList(0, Math.min(limit, users.size()))) {
            message.addBusiestBuilder()
                    .setName(name(user.name()))
                    .setCommands(user.commands())
                    .setCpu(user.cpu())
                    .setBytesIn(user.bytesIn())
                    .setBytesOut(user.bytesOut())
                    .setDenials(user.denials());
        }
        return message.addAllUnavailable(UserUsage.unavailable(shards)).build();
    }

    private static List<SlotLoad> slots(List<ShardUsage> shards, Metric order, int limit) {
        record Row(int slot, String primary, Usage usage) {}
        return shards.stream()
                .flatMap(shard ->
                        Stream.ofNullable(shard.slots())
                                .flatMap(slots -> slots.entrySet().stream())
                                .map(slot ->
                                        new Row(
                                                slot.getKey(),
                                                shard.primary().name(),
                                                slot.getValue())))
                .filter(row -> order.of(row.usage()) > 0)
                .sorted(Comparator.comparingDouble((Row row) -> -order.of(row.usage())))
                .limit(limit)
                .map(row ->
                        SlotLoad.newBuilder()
                                .setSlot(row.slot())
                                .setPrimaryAddress(row.primary())
                                .setUsage(usage(row.usage()))
                                .build())
                .toList();
    }

    /// {@return the first `limit` keys by CPU time and the first `limit` by bytes} Those by bytes come first, unless the order is by CPU time.
    private static List<HotKey> keys(List<ShardUsage> shards, Metric order, int limit) {
        List<HotKey> all =
                shards.stream()
                        .flatMap(shard -> shard.keys().stream().map(key -> key(shard, key)))
                        .toList();
        Stream<HotKey> byCpu =
                all.stream()
                        .filter(HotKey::hasCpu)
                        .sorted(Comparator.comparingDouble(key -> -key.getCpu()))
                        .limit(limit);
        Stream<HotKey> byBytes =
                all.stream()
                        .filter(HotKey::hasBytes)
                        .sorted(Comparator.comparingDouble(key -> -key.getBytes()))
                        .limit(limit);
        return (order == Metric.CPU ? Stream.concat(byCpu, byBytes) : Stream.concat(byBytes, byCpu))
                .distinct()
                .toList();
    }

    private static HotKey key(ShardUsage shard, ShardUsage.HotKey key) {
        var message =
                HotKey.newBuilder()
                        .setKey(name(key.name()))
                        .setSlot(Slot.ofKey(key.name().getBytes(ISO_8859_1)))
                        .setPrimaryAddress(shard.primary().name());
        Optional.ofNullable(key.cpu()).ifPresent(message::setCpu);
        Optional.ofNullable(key.bytes()).ifPresent(message::setBytes);
        return message.build();
    }

    private static ByteString name(String bytes) {
        return ByteString.copyFrom(
                bytes.substring(0, Math.min(bytes.length(), NAME_BYTES_MAX)), ISO_8859_1);
    }

    private static dev.dunlin.controlplane.v1.Usage usage(Usage usage) {
        return dev.dunlin.controlplane.v1.Usage.newBuilder()
                .setCommands(usage.commands())
                .setCpu(usage.cpu())
                .setBytesIn(usage.bytesIn())
                .setBytesOut(usage.bytesOut())
                .setKeys(usage.keys())
                .setMemoryBytes(usage.memoryBytes())
                .build();
    }

    @Override
    public void findBigKeys(FindBigKeysRequest request, StreamObserver<BigKeys> observer) {
        var stream = new LatestStream<>(observer);
        stream.run(() -> {
            if (request.getKeysMax() < 0 || request.getKeysMax() > BIG_KEYS_MAX) {
                throw new Refused(
                        Refused.Code.INVALID,
                        "at most " + BIG_KEYS_MAX + " keys can be listed",
                        clusterctl("big-keys --help"));
            }
            try {
                scan(
                        changes.snapshot(),
                        request.getKeysMax() == 0 ? BIG_KEYS_DEFAULT : request.getKeysMax(),
                        stream);
            } catch (NodeException e) {
                throw new Refused(
                        e.reason() == NodeException.Reason.DENIED
                                ? Refused.Code.DENIED
                                : Refused.Code.UNREACHABLE,
                        "the scan has stopped at " + e.text(),
                        e.adviceOr(clusterctl("check")));
            }
        });
    }

    private void scan(ClusterSnapshot snapshot, int keysMax, LatestStream<BigKeys> stream)
            throws NodeException, InterruptedException {
        BigKeyScan scan = load.scanKeys(snapshot, keysMax);
        var message =
                BigKeys.newBuilder()
                        .setKeysTotal(
                                snapshot.topology().primaries().stream()
                                        .mapToLong(node -> Info.keys(snapshot.infoOf(node)))
                                        .sum());
        long sentNs = System.nanoTime();
        while (stream.awaitReady() && scan.advance()) {
            if (System.nanoTime() - sentNs >= PROGRESS_NS) {
                sentNs = System.nanoTime();
                stream.send(message.setKeysScanned(scan.scanned()).build());
            }
        }
        for (BigKeyScan.BigKey key : scan.biggest()) {
            message.addKeys(
                    BigKey.newBuilder()
                            .setKey(name(key.name()))
                            .setDatabase(key.database())
                            .setSlot(Slot.ofKey(key.name().getBytes(ISO_8859_1)))
                            .setPrimaryAddress(key.primary().toString())
                            .setType(key.type())
                            .setMemoryBytes(key.bytes()));
        }
        addSums(scan.sums(), message);
        if (!stream.isCancelled()) {
            stream.send(message.setKeysScanned(scan.scanned()).build());
        }
    }

    private static void addSums(KeySums sums, BigKeys.Builder message) {
        for (KeySums.Prefix prefix : sums.prefixes()) {
            message.addPrefixesBuilder()
                    .setPrefix(name(prefix.name()))
                    .setPrecedesDigit(prefix.precedesDigit())
                    .setDepth(prefix.depth())
                    .setSum(sum(prefix.sum()));
        }
        message.setOtherKeys(sum(sums.others()));
        for (KeySums.Database database : sums.databases()) {
            message.addDatabasesBuilder()
                    .setDatabase(database.number())
                    .setSum(sum(database.sum()));
        }
    }

    private static dev.dunlin.controlplane.v1.KeySum sum(KeySum sum) {
        return dev.dunlin.controlplane.v1.KeySum.newBuilder()
                .setKeys(sum.keys())
                .setMemoryBytes(sum.bytes())
                .setEstimated(sum.estimated())
                .build();
    }
}
