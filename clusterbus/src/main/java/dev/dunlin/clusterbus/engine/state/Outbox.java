// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.Effect.Severity;
import dev.dunlin.clusterbus.engine.LinkId;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.MessageCounts;
import dev.dunlin.clusterbus.wire.BusMessage;
import dev.dunlin.clusterbus.wire.MessageType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects the effects of one step and puts them in order; see [Effect].
public final class Outbox {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long SAVE_SOON_MS = 1000;

    private final ArrayList<Effect> host = new ArrayList<>();
    private final ArrayList<Effect> links = new ArrayList<>();
    private final ArrayList<Effect> answers = new ArrayList<>();
    private final long[] sent = new long[MessageCounts.TYPES];
    private final long[] received = new long[MessageCounts.TYPES];
    private boolean save;
    private boolean sync;

    /// When a change that can wait has to be on disk, [#NEVER] when there is none.
    private long saveDueMs = NEVER;

    private boolean viewStale;
    private boolean timesStale;

    /// Whether the data loop is stalled. It ends when the loop resumes.
    private boolean stalled;

    /// Whether a recovery has declared this node lost. It ends only with a reset.
    private boolean declaredLost;

    /// The table changed in a way that has to be on disk soon.
    public void save() {
        save = true;
        viewStale = true;
    }

    /// The table changed in a way that safety does not depend on, so it goes to disk with the next
    /// save, or after a second. The verdict that a node has failed must not wait for a busy disk:
    /// until it is sent, no replica can replace a dead primary.
    public void saveSoon(long nowMs) {
        saveDueMs = Math.min(saveDueMs, nowMs + SAVE_SOON_MS);
        viewStale = true;
    }

    /// Turns a change that has waited long enough into a save.
    public void saveWhatIsDue(long nowMs) {
        save |= nowMs >= saveDueMs;
    }

    /// The table changed in a way that has to be on disk before anything is sent.
    public void saveAndSync() {
        save();
        sync = true;
    }

    public void changed() {
        viewStale = true;
    }

    /// The times and offsets in the view are due for a refresh.
    public void refreshTimes() {
        timesStale = true;
    }

    public boolean wantsSave() {
        return save;
    }

    public boolean wantsSync() {
        return sync;
    }

    public boolean wantsView() {
        return viewStale || timesStale;
    }

    public void stalled(boolean isStalled) {
        stalled = isStalled;
    }

    public void declaredLost(boolean isLost) {
        declaredLost = isLost;
    }

    /// {@return whether this node sends no messages, as if it were dead}
    public boolean muted() {
        return stalled || declaredLost;
    }

    public void host(Effect effect) {
        host.add(effect);
    }

    public void connect(Effect.Connect effect) {
        links.add(effect);
    }

    public void lookUp(Effect.LookUp effect) {
        links.add(effect);
    }

    public void disconnect(LinkId link) {
        links.add(new Effect.Disconnect(link));
    }

    /// Sends on `link`; a link that is missing or still connecting loses the message.
    ///
    /// {@return whether the message is on its way}
    public boolean send(@Nullable Link link, BusMessage message) {
        if (link == null || !link.open || muted()) {
            return false;
        }
        count(sent, message);
        links.add(new Effect.Send(link.id, message));
        return true;
    }

    /// Sends to every node that has a link and has completed its handshake.
    public void broadcast(ClusterTable table, BusMessage message) {
        for (Node node : table.nodes()) {
            if (!node.has(NodeFlags.MYSELF | NodeFlags.HANDSHAKE)) {
                send(node.links.outbound, message);
            }
        }
    }

    public void answer(Effect effect) {
        answers.add(effect);
    }

    void note(Severity severity, String text) {
        answers.add(new Effect.Note(severity, text));
    }

    public void countReceived(BusMessage message) {
        count(received, message);
    }

    /// Only the types that Redis defines are counted.
    private static void count(long[] counts, BusMessage message) {
        int type = MessageType.codeOf(message);
        if (type < counts.length) {
            counts[type]++;
        }
    }

    public MessageCounts counts() {
        return new MessageCounts(sent, received);
    }

    /// {@return all collected effects, in order; the outbox is empty afterwards}
    ///
    /// @param early a view that does not wait for the disk; see `ViewBuilder.beforeSaving`
    public List<Effect> take(
            @Nullable ClusterView early,
            Effect.@Nullable Persist persist,
            @Nullable ClusterView view) {
        var effects = new ArrayList<Effect>(host.size() + links.size() + answers.size() + 2);
        if (early != null) {
            effects.add(new Effect.PublishView(early, false));
        }
        if (persist != null) {
            effects.add(persist);
            saveDueMs = NEVER;
        }
        // The data of a new primary must be ready before its view brings in clients. All else comes
        // after the view: a node that loses slots must turn clients away before it resumes held
        // writes, follows another node or drops keys, or it would acknowledge writes that the new
        // primary never gets.
        for (Effect effect : host) {
            if (readiesData(effect)) {
                effects.add(effect);
            }
        }
        if (view != null) {
            effects.add(new Effect.PublishView(view, !viewStale));
        }
        for (Effect effect : host) {
            if (!readiesData(effect)) {
                effects.add(effect);
            }
        }
        effects.addAll(links);
        effects.addAll(answers);
        host.clear();
        links.clear();
        answers.clear();
        save = false;
        sync = false;
        viewStale = false;
        timesStale = false;
        return effects;
    }

    private static boolean readiesData(Effect effect) {
        return effect instanceof Effect.PromoteSelf || effect instanceof Effect.BeginHistory;
    }
}
