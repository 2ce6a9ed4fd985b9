// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.machine;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.engine.Event;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.engine.InSyncStatus;
import dev.dunlin.clusterbus.engine.LinkId;
import dev.dunlin.clusterbus.engine.failover.FailoverElection;
import dev.dunlin.clusterbus.engine.failover.ManualFailover;
import dev.dunlin.clusterbus.engine.failover.RestartCheck;
import dev.dunlin.clusterbus.engine.failover.Voting;
import dev.dunlin.clusterbus.engine.links.Blacklist;
import dev.dunlin.clusterbus.engine.links.HeaderComposer;
import dev.dunlin.clusterbus.engine.links.Heartbeats;
import dev.dunlin.clusterbus.engine.links.Links;
import dev.dunlin.clusterbus.engine.links.Publisher;
import dev.dunlin.clusterbus.engine.liveness.DiskReports;
import dev.dunlin.clusterbus.engine.liveness.FailureDetection;
import dev.dunlin.clusterbus.engine.liveness.HistoryRecorder;
import dev.dunlin.clusterbus.engine.liveness.LeaseGrants;
import dev.dunlin.clusterbus.engine.liveness.WriteLease;
import dev.dunlin.clusterbus.engine.lossless.LosslessMode;
import dev.dunlin.clusterbus.engine.lossless.LosslessRefusals;
import dev.dunlin.clusterbus.engine.membership.GossipRules;
import dev.dunlin.clusterbus.engine.membership.IdentityRules;
import dev.dunlin.clusterbus.engine.membership.Lookups;
import dev.dunlin.clusterbus.engine.membership.Losses;
import dev.dunlin.clusterbus.engine.membership.Membership;
import dev.dunlin.clusterbus.engine.membership.ReplicaMigration;
import dev.dunlin.clusterbus.engine.membership.Roles;
import dev.dunlin.clusterbus.engine.slots.Epochs;
import dev.dunlin.clusterbus.engine.slots.SlotCommands;
import dev.dunlin.clusterbus.engine.slots.SlotOwnership;
import dev.dunlin.clusterbus.engine.slots.StrayKeys;
import dev.dunlin.clusterbus.engine.slots.UnfinishedImports;
import dev.dunlin.clusterbus.engine.state.ClusterState;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Link;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.PersistedState;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The cluster's rules and nothing else: no socket, file, clock, thread or randomness of its own.
///
/// An event goes in, and effects come out, to be carried out in order. Production drives it from
/// the bus loop, tests from virtual time; both run exactly this code. The rules themselves are in
/// the other classes of this package, one each.
///
/// Thread: one owner, the bus loop. Others read the [ClusterView] it publishes.
public final class ClusterEngine {
    private final Core core;
    private final Links links;
    private final Membership membership;
    private final Losses losses;
    private final Lookups lookups;
    private final IdentityRules identity;
    private final FailureDetection failures;
    private final WriteLease lease;
    private final ClusterState state;

    private final ViewGate gate;
    private final DiskReports diskReports;
    private final HistoryRecorder history;

    private final FailoverElection election;
    private final ManualFailover manualFailover;
    private final ReplicaMigration replicaMigration;

    private final StrayKeys strayKeys;
    private final UnfinishedImports imports;
    private final RestartCheck restartCheck;
    private final LosslessMode lossless;
    private final Epochs epochs;
    private final SlotCommands slotCommands;
    private final AdminCommands adminCommands;
    private final Publisher publisher;
    private final Inbox inbox;
    private final ViewBuilder views;
    private boolean started;

    /// Time of the last tick: a gap longer than the lease means that this process was frozen.
    private long lastTickMs;

    /// Starts from what was on disk. The first event should be a [Event.HostReported] about the
    /// loaded data. The first tick brings the first view, the first connections and, for a replica,
    /// the order to replicate.
    ///
    /// @param state content of nodes.conf, or [#freshState]
    /// @param random seeded by the caller; ids of new nodes, gossip picks and election delays come
    ///     from it
    public ClusterEngine(
            EngineConfig config, PersistedState state, RandomGenerator random, long nowMs) {
        core = new Core(StateFile.load(state, random, nowMs), state, config, random, nowMs);
        lastTickMs = nowMs;
        this.state = new ClusterState(core);
        var headers = new HeaderComposer(core, this.state);
        var blacklist = new Blacklist();
        var heartbeats = new Heartbeats(core, headers, blacklist);
        links = new Links(core, heartbeats);
        membership = new Membership(core, links, blacklist);
        lookups = new Lookups(core, links, membership);
        lease = new WriteLease(core);
        var grants = new LeaseGrants(core);
        manualFailover = new ManualFailover(core, heartbeats, headers, lease);
        var roles = new Roles(core, heartbeats, lease, manualFailover::reset);
        epochs = new Epochs(core, lease, heartbeats);
        strayKeys = new StrayKeys(core);
        imports = new UnfinishedImports(core, epochs, heartbeats);
        lossless = new LosslessMode(core, headers, lease, roles, epochs);
        restartCheck = new RestartCheck(core, headers, heartbeats, lease, lossless.terms);
        var ownership =
                new SlotOwnership(
                        core, headers, roles, epochs, lease, strayKeys, lossless.exchange::tell);
        failures = new FailureDetection(core, links, heartbeats, headers, lease);
        losses = new Losses(core, links, heartbeats, membership, failures, lease);
        identity = new IdentityRules(core, this.state, heartbeats);
        var gossip = new GossipRules(core, failures, membership, identity);
        var voting = new Voting(core, headers, grants, lease, ownership, lossless.exchange);
        election =
                new FailoverElection(
                        core, headers, heartbeats, manualFailover, roles, lossless.terms, voting);
        replicaMigration = new ReplicaMigration(core, this.state, roles);

        slotCommands = new SlotCommands(core, epochs, roles, heartbeats);
        adminCommands =
                new AdminCommands(
                        core,
                        membership,
                        blacklist,
                        roles,
                        epochs,
                        failures,
                        manualFailover,
                        heartbeats);
        publisher = new Publisher(core, headers);
        inbox =
                new Inbox(
                        core,
                        links,
                        heartbeats,
                        membership,
                        losses,
                        lookups,
                        roles,
                        ownership,
                        epochs,
                        failures,
                        gossip,
                        grants,
                        lease,
                        voting,
                        election,
                        manualFailover,
                        lossless.exchange);
        history = new HistoryRecorder(core, this.state);
        views = new ViewBuilder(core, this.state, lease, manualFailover, lossless, history);
        gate = new ViewGate(core.outbox.saves);
        diskReports = new DiskReports(core, heartbeats);
        core.myself().set(NodeFlags.LIGHT_PUBLISH);
        adminCommands.configured(config);
    }

    /// {@return the state of a node that was never started: a random id, a primary without slots}
    public static PersistedState freshState(EngineConfig config, RandomGenerator random) {
        return StateFile.fresh(config, random);
    }

    /// {@return this node's id}
    public NodeId id() {
        return core.myself().id();
    }

    /// {@return the cluster as this node sees it now}
    public ClusterView view() {
        return views.build();
    }

    /// Processes one event. {@return the effects to carry out, in order}
    public List<Effect> step(Event event) {
        core.nowMs = Math.max(core.nowMs, event.nowMs());
        core.ticking = event instanceof Event.Tick;
        noticeFreeze();
        lease.observeTime();
        manualFailover.checkDeadline();
        switch (event) {
            case Event.Tick _ -> tick();
            case Event.Accepted(LinkId link, String peerIp, String localIp, long _) ->
                    links.accepted(link, peerIp, localIp);
            case Event.Connected(LinkId link, long _) -> links.connected(link);
            case Event.ConnectFailed(LinkId link, boolean refused, long _) ->
                    links.connectFailed(link, refused);
            case Event.LinkClosed(LinkId link, boolean byPeer, long _) ->
                    links.closed(link, byPeer);
            case Event.Received received -> inbox.received(received.link(), received.message());
            case Event.CommandIssued(long token, ClusterCommand command, long _) ->
                    core.outbox.answer(new Effect.Answer(token, run(command)));
            case Event.PublishRequested publish ->
                    publisher.publish(publish.sharded(), publish.body());
            case Event.HostReported(HostStatus status, long _) -> hostReported(status);
            case Event.InSyncReported(InSyncStatus status, long _) -> core.inSync = status;
            case Event.ConfigurationStored stored -> core.myself().details.stored(stored.stamp());
            case Event.WritesPaused(long offset, long _) -> {
                core.status = core.status.withOffset(offset);
                manualFailover.writesPaused(links);
            }
            case Event.AddressesFound answer -> lookups.found(answer);
            case Event.KeysFound found -> strayKeys.found(found.slots());
            case Event.ConfigChanged changed -> adminCommands.configured(changed.config());
            case Event.Saved _ -> {
                core.outbox.saved();
                gate.saveEnded();
            }
            case Event.HostStalled _ -> stalled();
            case Event.HostStuck _ -> failures.declareMyselfFailed();
            case Event.HostResumed _ -> resumed();
        }
        return settle();
    }

    private void noticeFreeze() {
        long gapMs = core.nowMs - lastTickMs;
        if (gapMs > core.config.leaseMs()) {
            core.warn("node was frozen ms=" + gapMs);
            failures.forgiveSilence(gapMs);
            lease.restart();
            lastTickMs = core.nowMs;
        }
    }

    private void tick() {
        lastTickMs = core.nowMs;
        if (!started) {
            start();
        }
        membership.tick();
        closeLinksWithLostHeartbeats();
        if (!core.outbox.muted()) {
            diskReports.tick();
            losses.tick();
            lookups.tick();
            failures.tick();
            history.tick();
            manualFailover.tick();
            replicaMigration.tick();
            imports.tick();
            strayKeys.tick(lease.view().confirmedSinceMs());
        }
        if (views.isDue()) {
            core.outbox.refreshTimes();
        }
    }

    private void closeLinksWithLostHeartbeats() {
        for (LinkId id : core.outbox.held.expire(core.nowMs - core.config.nodeTimeoutMs())) {
            Link link = links.find(id);
            if (link != null) {
                links.disconnect(link);
            }
        }
    }

    private void start() {
        started = true;
        core.outbox.saveFirst();
        Node primary = core.myself().primary;
        if (primary != null) {
            core.outbox.host(Roles.follow(primary, false));
        } else if (core.myself().isPrimary() && !core.recovering) {
            core.outbox.host(new Effect.BeginHistory(core.newStamp()));
        }
    }

    private void hostReported(HostStatus status) {
        Node primary = core.myself().primary;
        // In a report about a former primary the offset belongs to the old shard,
        // and would give us a false rank in the new one.
        boolean current =
                primary == null ? status.primary() == null : primary.id().equals(status.primary());
        // Before the start, the host reports what it has loaded and does not know its role.
        if (current || !started) {
            core.status = status;
            strayKeys.statusChanged();
            manualFailover.checkCaughtUp();
        }
    }

    private void stalled() {
        core.warn("data loop stalled, no longer answering on the cluster bus");
        core.outbox.stalled(true);
        lease.restart();
    }

    private void resumed() {
        if (core.outbox.muted()) {
            core.outbox.stalled(false);
            failures.askAgain();
            core.info("data loop resumed");
        }
        lease.restart();
    }

    private CommandResult run(ClusterCommand command) {
        if (core.isLost()) {
            return command instanceof ClusterCommand.Reset reset && reset.hard()
                    ? adminCommands.reset(reset)
                    : CommandResult.error(
                            "The cluster was recovered without this node. CLUSTER RESET HARD deletes its data, and lets it join again");
        }
        if (command instanceof ClusterCommand.AddSlots add && lossless.firstSlots.handles(add)) {
            return lossless.firstSlots.add(add);
        }
        CommandResult refusal = LosslessRefusals.of(command, core);
        if (refusal != null) {
            return refusal;
        }
        return switch (command) {
            case ClusterCommand.Meet meet -> adminCommands.meet(meet);
            case ClusterCommand.AddSlots add -> slotCommands.addSlots(add);
            case ClusterCommand.DelSlots del -> slotCommands.delSlots(del);
            case ClusterCommand.FlushSlots flush -> slotCommands.flushSlots(flush);
            case ClusterCommand.SetSlotMigrating set -> slotCommands.migrating(set);
            case ClusterCommand.SetSlotImporting set -> slotCommands.importing(set);
            case ClusterCommand.SetSlotStable set -> slotCommands.stable(set);
            case ClusterCommand.SetSlotNode set -> slotCommands.assign(set);
            case ClusterCommand.TakeSlots take -> slotCommands.take(take);
            case ClusterCommand.KeepSlots keep -> slotCommands.keep(keep);
            case ClusterCommand.OfferSlots offer -> lossless.transfers.offer(offer);
            case ClusterCommand.GiveSlots give -> lossless.transfers.give(give);
            case ClusterCommand.WithdrawSlots withdraw -> lossless.transfers.withdraw(withdraw);
            case ClusterCommand.PrepareSlots prepare -> lossless.transfers.prepare(prepare);
            case ClusterCommand.SetDurability set -> lossless.modeSwitch.set(set);
            case ClusterCommand.MatchDurability match -> lossless.modeSwitch.match(match);
            case ClusterCommand.ReleaseNode release -> lossless.release(release);
            case ClusterCommand.DeclareLost declare -> losses.declare(declare);
            case ClusterCommand.AcceptLoss _ -> lossless.acceptLoss();
            case ClusterCommand.SetName name -> identity.rename(name);
            case ClusterCommand.MergeRole merge -> identity.mergeRole(merge);
            case ClusterCommand.BumpEpoch _ -> adminCommands.bumpEpoch();
            case ClusterCommand.SetConfigEpoch set -> adminCommands.setConfigEpoch(set);
            case ClusterCommand.Forget forget -> adminCommands.forget(forget);
            case ClusterCommand.Replicate replicate -> adminCommands.replicate(replicate);
            case ClusterCommand.LeaveShard _ -> adminCommands.leaveShard();
            case ClusterCommand.Reset reset -> adminCommands.reset(reset);
            case ClusterCommand.Failover failover -> adminCommands.failover(failover);
            case ClusterCommand.CountFailureReports count ->
                    adminCommands.countFailureReports(count);
            case ClusterCommand.SaveConfig _ -> adminCommands.saveConfig();
        };
    }

    /// Does what every step ends with: the election, the term, the lease, the recovery, the record, the cluster state,
    /// the identity, and the save and the view if they are due.
    private List<Effect> settle() {
        election.step();
        lossless.terms.step();
        lease.settle();
        if (lease.needsNewEpoch()) {
            epochs.outbidReplicas();
        }
        if (started) {
            restartCheck.step();
        }
        lossless.changeRecord();
        state.evaluateIfNeeded(lease.isAwaited());
        identity.step();
        Effect toDisk = nextForDisk();
        ClusterView view = core.outbox.wantsView() ? gate.pass(views.build()) : null;
        return core.outbox.take(toDisk, view, core.nowMs);
    }

    private @Nullable Effect nextForDisk() {
        if (core.outbox.saves.isDue(core.nowMs)) {
            return beginSave();
        }
        return core.outbox.saves.beginsTest(core.nowMs) ? new Effect.TestDisk() : null;
    }

    private Effect.Persist beginSave() {
        gate.saveBegins(lossless.view());
        return new Effect.Persist(
                StateFile.save(core.table, core.records.all(), core.lost.all())
                        .withIdentity(core.identity),
                core.outbox.saves.begin(core.nowMs));
    }

    /// Call this instead of a next step when the bus stops.
    ///
    /// @return the save that must follow a running one, or null if nothing has changed since
    public Effect.@Nullable Persist lastSave() {
        return core.outbox.saves.hasUnsaved() ? beginSave() : null;
    }

    /// {@return whether the effects of the first tick are still to come}
    public boolean isStarting() {
        return !started || core.outbox.saves.awaitsBinding() || !gate.hasShownAny();
    }

    /// {@return the messages that wait for a save}
    public List<Effect.Send> heldMessages() {
        return core.outbox.held.all();
    }
}
