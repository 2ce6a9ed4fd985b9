// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import static java.util.Objects.requireNonNull;

import dev.dunlin.base.UserData;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.cluster.PeerCredentials;
import dev.dunlin.node.command.services.KeyPayload;
import dev.dunlin.node.command.services.SlotMigrations;
import dev.dunlin.node.config.Directives;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One CLUSTER MIGRATION IMPORT. A Dunlin source is asked to migrate the slots as for MIGRATESLOTS, and replies when that has ended. A
/// Redis source, which is known by its internal secret, is read by a [RedisImport].
///
/// Thread: owned by the node's loop.
final class ImportTask implements TargetLink.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(ImportTask.class);

    /// A Redis refuses the handshake while it has another task, or a new secret.
    private static final int RETRIES_MAX = 10;

    private static final long RETRY_MS = 1000;

    private final ImportParts parts;
    private final SlotMigrations.Offer offer;
    private final SlotSet slots;
    private final MigrationRecord record;
    private @Nullable TargetLink request;
    private @Nullable RedisImport redis;
    private long connectAtMs;
    private boolean over;

    ImportTask(ImportParts parts, SlotMigrations.Offer offer) {
        this.parts = parts;
        this.offer = offer;
        this.slots = SlotMigrations.slots(offer.ranges());
        this.record =
                new MigrationRecord(
                        offer.name(),
                        false,
                        offer.ranges(),
                        parts.cluster().view().myself(),
                        offer.source(),
                        MigrationSourceRules.State.CONNECTING.word(),
                        parts.loop().steadyMs());
    }

    MigrationRecord record() {
        return record;
    }

    /// {@return the slots that it is still to import}
    SlotSet slots() {
        return over ? SlotSet.EMPTY : slots;
    }

    boolean readsFromRedis() {
        return redis != null && !redis.isClosed();
    }

    /// Does what is due. Called at each tick, and when the cluster has changed.
    void checkProgress(ClusterView view) {
        if (over || endsByOwner(view)) {
            return;
        }
        long steadyMs = parts.loop().steadyMs();
        if (request == null && redis == null && steadyMs >= connectAtMs) {
            connect(requireNonNull(view.node(offer.source())));
        }
        if (redis != null) {
            redis.proceed();
        }
        if (over) {
            return;
        }
        MigrationRecord arriving = parts.history().find(offer.name());
        if (arriving != null && isUnderWay(arriving.state())) {
            record.update(arriving.state(), record.message(), steadyMs);
            record.heard(steadyMs);
        } else if (steadyMs - record.heardMs()
                > parts.settings().get(Directives.REPL_TIMEOUT) * 1000L) {
            fail("Timed out after too long with no interaction");
        }
    }

    private static boolean isUnderWay(String state) {
        return !state.equals(MigrationTargetRules.State.FAILED.word())
                && !state.equals(MigrationTargetRules.State.SUCCESS.word());
    }

    private boolean endsByOwner(ClusterView view) {
        SlotOwner owner = SlotOwner.of(view, slots, offer.source());
        if (owner == SlotOwner.MYSELF && hasTaken()) {
            end(MigrationSourceRules.State.SUCCESS, "");
        } else if (owner != SlotOwner.PARTNER) {
            end(MigrationSourceRules.State.FAILED, "Slots are no longer owned by source node");
        }
        return over;
    }

    /// In lossless mode the slots change their owner some time after this.
    private boolean hasTaken() {
        MigrationRecord arriving = parts.history().find(offer.name());
        return arriving != null
                && arriving.state().equals(MigrationTargetRules.State.SUCCESS.word());
    }

    private void connect(NodeView source) {
        if (source.internalSecret() == null) {
            request =
                    TargetLink.open(
                            parts.loop(),
                            parts.sockets(),
                            source.address().ip(),
                            source.address().port(),
                            this);
        } else {
            redis = new RedisImport(parts, offer, source, this::attemptFailed);
        }
    }

    private void attemptFailed(String reason, boolean early) {
        redis = null;
        if (early && record.countRetry() < RETRIES_MAX) {
            connectAtMs = parts.loop().steadyMs() + RETRY_MS;
            record.update(
                    MigrationSourceRules.State.CONNECTING.word(), reason, parts.loop().steadyMs());
        } else {
            fail(reason);
        }
    }

    @Override
    public void connected() {
        var export =
                new ArrayList<>(
                        List.of(
                                "CLUSTER",
                                "SYNCSLOTS",
                                "EXPORT",
                                offer.name(),
                                record.target().toString()));
        export.addAll(KeyBatch.words(offer.ranges()));
        List<String> credentials = PeerCredentials.of(parts.settings());
        KeyBatch batch =
                KeyBatch.of(
                        parts.context(),
                        parts.loop(),
                        filled -> {
                            if (!credentials.isEmpty()) {
                                filled.command(
                                        Stream.concat(Stream.of("AUTH"), credentials.stream())
                                                .map(KeyPayload::word)
                                                .toList());
                            }
                            filled.command(export.stream().map(KeyPayload::word).toList());
                        });
        requireNonNull(request).send(batch.payload(), batch.replies());
    }

    @Override
    public void notConnected(String reason) {
        fail("Unable to connect to source node: " + reason);
    }

    @Override
    public void answered(long number) {
        checkProgress(parts.cluster().view());
    }

    @Override
    public void refused(String error) {
        boolean unknown =
                error.startsWith("-ERR")
                        && (error.contains("SYNCSLOTS") || error.contains("syntax error"));
        fail(
                "Source node replied with error: "
                        + error
                        + (unknown
                                ? " (it has no CLUSTER MIGRATION; use clusterctl or redis-cli --cluster reshard)"
                                : ""));
    }

    @Override
    public void disconnected() {
        if (!hasTaken()) {
            fail("Connection lost to source");
        }
    }

    /// {@return false when it is too late}
    boolean cancel() {
        if (over || hasTaken()) {
            return false;
        }
        end(MigrationSourceRules.State.CANCELLED, "Cancelled due to user request");
        return true;
    }

    void fail(String reason) {
        if (!over && !endsByOwner(parts.cluster().view())) {
            end(MigrationSourceRules.State.FAILED, reason);
        }
    }

    private void end(MigrationSourceRules.State last, String reason) {
        over = true;
        parts.receivers().fail(offer.name(), reason);
        close();
        record.update(last.word(), reason, parts.loop().steadyMs());
        LOG.info(
                "import task ended name={} slots=\"{}\" source={} state={} reason=\"{}\"",
                offer.name(),
                record.slots(),
                offer.source(),
                last.word(),
                UserData.withoutQuotations(reason));
    }

    void close() {
        if (request != null) {
            request.close();
        }
        if (redis != null) {
            redis.close();
        }
    }
}
