// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.node.client.HotSettings;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.Guards;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.support.KeyRouting;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.durability.PrimaryLease;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.lossless.StopLimit;
import dev.dunlin.node.records.HeldSlots;
import dev.dunlin.node.resp.RespError;
import org.jspecify.annotations.Nullable;

/// Decides for each command whether it waits, is refused or runs. [#admitToNode] has the one sequence of checks, and
/// its refusals come in Redis's order:
///
/// 1. the client: the stored configuration, authentication and ACL permissions;
/// 2. states that end soon, so that the command waits ([#isHeld], [#isThrottled]);
/// 3. its keys: the port, the slot's owner, and held or stopped slots ([#refusalOfKeys]);
/// 4. memory, the disk and the node's role;
/// 5. whether the data is complete.
///
/// A command of a script passes step 3 again, but as in Redis only after the checks of the data, the disk and the role.
///
/// Thread: owned by the node's loop.
final class NodeGuards implements Guards, PrimaryLease {
    private static final String UNPAUSE = "client|unpause";
    private static final String MOVED = "MOVED";

    private final HotSettings settings;
    private final NodeState state;
    private final NodeLoop loop;
    private final ConfigurationGuard configuration;
    private final HeldSlots heldSlots;
    private final KeyRouting routing = new KeyRouting();
    private final StopLimit stopLimit = new StopLimit();
    private final StallGuard stallGuard;
    private @Nullable ClusterMember member;

    /// Until when CLIENT PAUSE holds commands back, by the loop's clock like all times here, and whether it holds back only writes.
    private long pausedUntilMs;

    private boolean onlyWritesPaused;
    private long writesPausedUntilMs;
    private boolean pausedForShutdown;
    private boolean pausedForRecovery;

    /// When a client was last redirected to the owner of a slot.
    private long redirectedMs;

    NodeGuards(
            HotSettings settings,
            NodeState state,
            NodeLoop loop,
            ConfigurationGuard configuration,
            HeldSlots heldSlots) {
        this.heldSlots = heldSlots;
        this.configuration = configuration;
        this.loop = loop;
        this.settings = settings;
        this.state = state;
        this.stallGuard = new StallGuard(state);
    }

    void join(ClusterMember joined) {
        member = joined;
    }

    /// Pauses as CLIENT PAUSE does; a longer pause wins over a shorter one, and ALL over WRITE.
    void pauseClients(long untilMs, boolean onlyWrites, long steadyMs) {
        boolean running = pausedUntilMs > steadyMs;
        onlyWritesPaused = onlyWrites && (!running || onlyWritesPaused);
        pausedUntilMs = running ? Math.max(pausedUntilMs, untilMs) : untilMs;
    }

    void unpauseClients() {
        pausedUntilMs = 0;
    }

    /// Pauses writes for a failover until this time; 0 ends the pause.
    void pauseWrites(long untilMs) {
        writesPausedUntilMs = untilMs;
    }

    /// Pauses the writes of a primary while it shuts down, because writes that it acknowledges then might not be saved. A replica
    /// goes on redirecting clients to its primary.
    void pauseForShutdown(boolean paused) {
        pausedForShutdown = paused;
    }

    /// Pauses writes until the cluster has decided whether the loaded data is the newest of its shard.
    void pauseForRecovery(boolean paused) {
        pausedForRecovery = paused;
    }

    /// {@return when a client last asked here for a slot of another node; 0 for never}
    long redirectedMs() {
        return redirectedMs;
    }

    /// {@return whether nothing may change the data now, not even expiry}
    boolean isPaused(long steadyMs) {
        return pausedUntilMs > steadyMs
                || writesPausedUntilMs > steadyMs
                || pausedForShutdown
                || pausedForRecovery;
    }

    @Override
    public boolean isRequired() {
        return member != null;
    }

    @Override
    public boolean mayServe() {
        ClusterMember joined = member;
        return joined == null || joined.mayServe();
    }

    @Override
    public boolean mayServeInTurn() {
        ClusterMember joined = member;
        return joined == null || joined.mayServeAt(loop.steadyMs());
    }

    @Override
    public boolean isPrimary() {
        ClusterMember joined = member;
        return joined == null || joined.isPrimary();
    }

    @Override
    public boolean pausesWrites() {
        return writesPausedUntilMs > loop.steadyMs();
    }

    @Override
    public boolean mayRecover() {
        ClusterMember joined = member;
        return joined == null || (joined.view().isPrimary() && joined.view().health().ok());
    }

    @Override
    public void holdState() {
        if (member != null) {
            member.holdView();
        }
    }

    @Override
    public void releaseState() {
        if (member != null) {
            member.releaseView();
        }
    }

    /// {@return whether the command waits for a pause, a handover, a commit, a migration or the lease}
    ///
    /// @param stopped see [#isStopped]
    private boolean isHeld(
            CommandContext ctx, Client client, Command command, Args args, boolean stopped) {
        long steadyMs = ctx.steadyMs();
        if (pausedUntilMs > steadyMs
                || writesPausedUntilMs > steadyMs
                || pausedForRecovery
                || (pausedForShutdown && isPrimary())) {
            // In Redis even CLIENT UNPAUSE has to wait until the pause is over, so
            // a pause cannot be ended early.
            boolean all = pausedUntilMs > steadyMs && !onlyWritesPaused;
            if ((all ? !command.name().equals(UNPAUSE) : routing.mayWrite(client, command))
                    && !isForAnotherNode(ctx, client, command, args)) {
                return true;
            }
        }
        if (client.followsRedirects()
                && state.isHandingOver()
                && redirect(client, command) != null) {
            // The new primary would send the client back.
            return true;
        }
        ClusterMember joined = member;
        if (joined != null && concernsLosslessData(command)) {
            if (stopped) {
                return mayWaitWhileStopped(ctx, joined.view())
                        && !isForAnotherNode(ctx, client, command, args);
            }
            if ((joined.isPrimary() && !command.concernsKeys() && !joined.mayServe())
                    || stallGuard.mustWait(ctx, client, command, args)) {
                return true;
            }
        }
        if (state.touchesKeysUnderWay(client, command, args)) {
            return true;
        }
        if (joined == null
                || joined.mayServeAt(steadyMs)
                || !command.concernsKeys()
                || !joined.view().health().ok()) {
            return false;
        }
        ctx.services().stats().leaseWaits.begin(steadyMs);
        return true;
    }

    /// {@return whether the command waits until the disk, the replicas or held messages have caught up} Any write can cause messages,
    /// as notifications or invalidations. A stalled primary refuses writes instead of holding them.
    private boolean isThrottled(Client client, Command command) {
        if (!routing.mayWrite(client, command)) {
            return false;
        }
        if (stallGuard.isStalled()) {
            return state.holdsPublishers() && !routing.writes(client, command);
        }
        return state.holdsWrites() || state.holdsPublishers();
    }

    private boolean concernsLosslessData(Command command) {
        return state.inSync().isLossless() && command.showsData();
    }

    /// {@return whether this primary of a lossless shard must not run the command now} It has no term, or a migration
    /// has not decided yet who owns the keys. The command waits for a limited time while the cluster is up, and is refused otherwise.
    private boolean isStopped(CommandContext ctx, Client client, Command command, Args args) {
        ClusterMember joined = member;
        if (joined == null || !concernsLosslessData(command) || !joined.isPrimary()) {
            return false;
        }
        if (!state.inSync().isCommitting() || !joined.view().health().ok()) {
            return true;
        }
        if (!command.concernsKeys()) {
            return joined.keepsOtherSlots() && command.has(Flag.WRITE);
        }
        return routing.namesSlot(ctx, client, command, args, joined.stoppedSlots());
    }

    private boolean mayWaitWhileStopped(CommandContext ctx, ClusterView view) {
        long nodeTimeoutMs = ctx.services().settings().get(Directives.CLUSTER_NODE_TIMEOUT);
        return view.health().ok()
                && stopLimit.allowsWait(view.inSync().serial(), nodeTimeoutMs, ctx.steadyMs());
    }

    /// As in Redis, a client that asks the wrong node is redirected at once, even while writes are paused.
    private boolean isForAnotherNode(
            CommandContext ctx, Client client, Command command, Args args) {
        ClusterMember joined = member;
        return joined != null
                && command.concernsKeys()
                && routing.refusal(ctx, joined, client, command, args) != null;
    }

    @Override
    public @Nullable RespError admit(
            CommandContext ctx, Client client, Command command, Args args, boolean mayWait) {
        if (client.fromPrimary()) {
            return null;
        }
        PortKind port = client.port();
        if (port == PortKind.SENTINEL) {
            return refusalAtSentinel(ctx, client, command);
        }
        RespError refusal = admitToNode(ctx, client, command, args, mayWait && !client.replica());
        if (Guards.holds(refusal)) {
            return refusal;
        }
        if ((port == PortKind.PRIMARY && mustReconnect(refusal))
                || (port == PortKind.REPLICA && isClusterDown(refusal))) {
            client.dismiss();
            return RespError.CLUSTER_DOWN;
        }
        return refusal;
    }

    /// Clients of the primary port do not know the errors of a failover, but all of them reconnect.
    private boolean mustReconnect(@Nullable RespError refusal) {
        return member == null || !member.leadsSlots() || isClusterDown(refusal);
    }

    private static boolean isClusterDown(@Nullable RespError refusal) {
        return refusal != null && refusal.prefix().equals(RespError.CLUSTER_DOWN.prefix());
    }

    /// The Sentinel port has its own table of commands and no users, and does not depend on the data.
    private static @Nullable RespError refusalAtSentinel(
            CommandContext ctx, Client client, Command command) {
        if (ctx.access().mustLogIn(client) && !command.has(Flag.NO_AUTH)) {
            return RespError.NO_AUTH;
        }
        RespError subscribed = refusalOfSubscriber(client, command);
        return subscribed != null || !command.has(Flag.ADMIN)
                ? subscribed
                : refusalWhileBusy(ctx, command);
    }

    private static @Nullable RespError refusalOfSubscriber(Client client, Command command) {
        return client.isSubscribed() && !client.resp3() && !command.has(Flag.ALLOW_SUBSCRIBED)
                ? RespError.notWhileSubscribed(command.name())
                : null;
    }

    private static @Nullable RespError refusalWhileBusy(CommandContext ctx, Command command) {
        return ctx.busyScript().isRunning() && !command.has(Flag.ALLOW_BUSY)
                ? ctx.busyScript().error()
                : null;
    }

    private @Nullable RespError admitToNode(
            CommandContext ctx, Client client, Command command, Args args, boolean mayWait) {
        settings.refresh();
        if (mayWait && configuration.mustWait(ctx, client, command, args)) {
            return THROTTLE;
        }
        if (ctx.access().mustLogIn(client) && !command.has(Flag.NO_AUTH)) {
            return RespError.NO_AUTH;
        }
        if (configuration.refuses(ctx, client, command, args)) {
            return ConfigurationGuard.OUTDATED;
        }
        RespError denied = ctx.access().refusal(client, command, args);
        if (denied != null) {
            return denied;
        }
        if (client.replica() && command.hasKeys()) {
            return RespError.REPLICA_HAS_NO_KEYSPACE;
        }
        boolean stopped = isStopped(ctx, client, command, args);
        if (mayWait && isHeld(ctx, client, command, args, stopped)) {
            return WAIT;
        }
        if (mayWait && !stopped && isThrottled(client, command)) {
            return THROTTLE;
        }
        RespError ofKeys = refusalOfKeys(ctx, client, command, args, false);
        if (ofKeys != null) {
            return ofKeys;
        }
        if (stopped) {
            return RespError.CLUSTER_DOWN;
        }
        if (client.followsRedirects()) {
            RespError redirect = redirect(client, command);
            if (redirect != null) {
                return redirect;
            }
        }
        // A command that was blocked passed this check when it arrived.
        if (client.blocked() == null
                && !state.makeRoom()
                && routing.mayGrow(client, command)
                && !(client.overfills() && ctx.services().hasRoomForStandby())) {
            return state.isStandby() && client.copying().isEmpty()
                    ? RespError.STANDBY
                    : RespError.OOM;
        }
        RespError refusal = null;
        if (routing.writes(client, command)) {
            refusal = writeRefusal();
        } else if (command.has(Flag.DENY_DISK_ERROR)) {
            refusal = state.writeError();
        } else if (stallGuard.isStalled()) {
            refusal = stallGuard.readRefusal(ctx, client, command, args);
        }
        // A standby's own migrations write to it.
        if (refusal != null && !(refusal.equals(RespError.STANDBY) && client.copiesExpired())) {
            return refusal;
        }
        RespError subscribed = refusalOfSubscriber(client, command);
        if (subscribed != null) {
            return subscribed;
        }
        if (!settings.servesStaleData()
                && !state.isDataCurrent()
                && routing.lacks(client, command, Flag.STALE)) {
            return RespError.MASTER_DOWN;
        }
        if (state.isLoading() && routing.lacks(client, command, Flag.LOADING)) {
            return RespError.LOADING;
        }
        if (state.awaitsRepair() && command.showsData()) {
            return FileRepair.NO_DATA;
        }
        return refusalWhileBusy(ctx, command);
    }

    private @Nullable RespError refusalOfKeys(
            CommandContext ctx, Client client, Command command, Args args, boolean ofScript) {
        if (client.usesReplicaPort() && routing.writes(client, command)) {
            return RespError.READ_ONLY;
        }
        ClusterMember joined = member;
        if (joined == null) {
            return null;
        }
        if (command.concernsKeys()) {
            RespError redirect = routing.refusal(ctx, joined, client, command, args);
            if (redirect != null) {
                return ofScript ? inScript(redirect, command) : redirected(ctx, client, redirect);
            }
            RespError loading = loadingSlot(ctx, client, command, args);
            if (loading != null) {
                return loading;
            }
        } else if (command.has(Flag.LISTS_KEYS) && holdsOwnSlots() && !isLoader(client)) {
            return HeldSlots.REFUSAL;
        }
        return ofScript && routing.namesSlot(ctx, client, command, args, joined.stoppedSlots())
                ? RespError.FOREIGN_KEY_IN_SCRIPT
                : null;
    }

    private RespError redirected(CommandContext ctx, Client client, RespError redirect) {
        if (state.wasRefusedForMemory(client)) {
            return RespError.OOM;
        }
        if (redirect.prefix().equals(MOVED)) {
            redirectedMs = ctx.steadyMs();
        }
        return redirect;
    }

    /// {@return whether slots of this node's shard wait for a backup}
    boolean holdsOwnSlots() {
        SlotSet held = heldSlots.current().slots();
        ClusterMember joined = member;
        return !held.isEmpty() && joined != null && joined.view().myShardSlots().intersects(held);
    }

    private boolean isLoader(Client client) {
        return client.sender().holdSerial() == heldSlots.current().serial();
    }

    /// {@return the error if the command names a slot that lacks keys} It waits for a backup that this client does not load, or a standby copies it.
    private @Nullable RespError loadingSlot(
            CommandContext ctx, Client client, Command command, Args args) {
        SlotHold hold = heldSlots.current();
        if (!hold.slots().isEmpty()
                && !isLoader(client)
                && routing.namesSlot(ctx, client, command, args, hold.slots())) {
            return HeldSlots.REFUSAL;
        }
        SlotSet incomplete = ctx.keyspace().feed().incomplete();
        return !incomplete.isEmpty()
                        && !command.has(Flag.PUBSUB)
                        && !routing.writes(client, command)
                        && routing.namesSlot(ctx, client, command, args, incomplete)
                ? RespError.STANDBY_COPIES
                : null;
    }

    /// {@return the primary's address as an error, if the client follows redirections and should use its command there; else null}
    @Nullable RespError redirect(Client client, Command command) {
        boolean servedHere =
                !routing.writes(client, command)
                        && (client.readOnly() || !routing.reads(client, command));
        if (!client.followsRedirects() || servedHere) {
            return null;
        }
        return state.primary()
                .map(primary ->
                        RespError.ofBytes("REDIRECT " + primary.host() + ":" + primary.port()))
                .orElse(null);
    }

    @Override
    public long clientPauseLeftMs(long steadyMs) {
        return Math.max(0, pausedUntilMs - steadyMs);
    }

    @Override
    public @Nullable RespError writeRefusal() {
        RespError diskError = state.writeError();
        if (diskError != null) {
            return diskError;
        }
        if (settings.replicasToWriteMin() > 0 && !state.enoughReplicas()) {
            return RespError.NO_REPLICAS;
        }
        if (stallGuard.isStalled()) {
            return stallGuard.writeRefusal();
        }
        if (state.isReplica() && settings.replicaReadOnly()) {
            return RespError.READ_ONLY;
        }
        // A recovery must be able to load a new shard. Held slots refuse all other clients.
        if (state.awaitsRole() && !holdsOwnSlots()) {
            return RespError.NO_ROLE;
        }
        return state.isStandby() ? RespError.STANDBY : null;
    }

    @Override
    public @Nullable RespError refusalInScript(
            CommandContext ctx, Client client, Command command, Args args, boolean hasWritten) {
        if (client.fromPrimary()) {
            return null;
        }
        if (!settings.servesStaleData() && !state.isDataCurrent() && !command.has(Flag.STALE)) {
            return RespError.STALE_IN_SCRIPT;
        }
        RespError ofWrite = !hasWritten && command.has(Flag.WRITE) ? writeRefusal() : null;
        if (ofWrite != null) {
            return ofWrite;
        }
        RespError ofKeys = refusalOfKeys(ctx, client, command, args, true);
        if (ofKeys != null) {
            return ofKeys;
        }
        // A script of another slot has not waited. It gets the error that it would get once the key
        // has left.
        if (state.touchesLeavingKeys(client, command, args)) {
            return RespError.FOREIGN_KEY_IN_SCRIPT;
        }
        // This comes last, because a script with `allow-oom` ignores it.
        return !hasWritten && command.has(Flag.DENYOOM) && !state.makeRoom() ? RespError.OOM : null;
    }

    /// A script cannot be redirected, so it gets the reason as an error.
    private static RespError inScript(RespError redirect, Command command) {
        return switch (redirect.prefix()) {
            case "CROSSSLOT" -> RespError.CROSS_SLOT_IN_SCRIPT;
            case "CLUSTERDOWN" ->
                    command.has(Flag.WRITE)
                            ? RespError.WRITE_WHEN_DOWN_IN_SCRIPT
                            : RespError.DOWN_IN_SCRIPT;
            default -> RespError.FOREIGN_KEY_IN_SCRIPT;
        };
    }
}
