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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects effects, and hands them out in order when the saves that they need have ended; see [Effect] and [Saves].
public final class Outbox {
    private record Answer(Effect.Answer effect, long save) {}

    public final Saves saves = new Saves();
    public final HeldMessages held = new HeldMessages(saves);

    private final ArrayList<Effect> host = new ArrayList<>();
    private final ArrayList<Effect> links = new ArrayList<>();

    /// The link of each [Effect.Send] in `links`.
    private final ArrayDeque<Link> sentOn = new ArrayDeque<>();

    private final ArrayDeque<Answer> answers = new ArrayDeque<>();
    private final ArrayList<Effect> notices = new ArrayList<>();

    private final long[] sent = new long[MessageCounts.TYPES];
    private final long[] received = new long[MessageCounts.TYPES];

    /// Whether this step has asked for a save.
    private boolean saving;

    private boolean viewStale;
    private boolean timesStale;

    /// Whether the data loop is stalled. It ends when the loop resumes.
    private boolean stalled;

    /// Whether a recovery has declared this node lost. It ends only with a reset.
    private boolean declaredLost;

    /// The table changed in a way that has to be on disk soon.
    public void save() {
        saves.write();
        saving = true;
        viewStale = true;
    }

    /// The table changed in a way that safety does not depend on, so it goes to disk with the next
    /// save, or after a second. The verdict that a node has failed must not wait for a busy disk:
    /// until it is sent, no replica can replace a dead primary.
    public void saveSoon(long nowMs) {
        saves.writeSoon(nowMs);
        viewStale = true;
    }

    /// The table changed in a way that has to be in the file before anything is sent or shown.
    public void saveFirst() {
        save();
        saves.bind();
    }

    /// The same, and the file has to be on disk.
    public void saveAndSync() {
        saveFirst();
        saves.sync();
    }

    /// We have learned of a new configEpoch of `node`. It has to be on disk before we confirm that node's lease.
    public void syncEpochOf(Node node) {
        node.header.epochIsInSave(saves.sync());
        viewStale = true;
    }

    /// {@return whether an answer that confirms the lease of `node` would have to wait for the disk}
    public boolean awaitsEpochOf(Node node) {
        return !saves.hasEnded(node.header.epochSave);
    }

    /// The running save has ended.
    public void saved() {
        viewStale |= saves.awaitsBinding() || saves.awaitsSync();
        saves.end();
    }

    public void changed() {
        viewStale = true;
    }

    /// The times and offsets in the view are due for a refresh.
    public void refreshTimes() {
        timesStale = true;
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
        sentOn.add(link);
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

    /// Answers a command when all changes so far are saved. Nothing that it has changed is sent or shown before.
    public void answer(Effect.Answer effect) {
        if (saving) {
            saves.bind();
        }
        answers.add(new Answer(effect, saves.latest()));
    }

    public void deliver(Effect.Deliver effect) {
        notices.add(effect);
    }

    void note(Severity severity, String text) {
        notices.add(new Effect.Note(severity, text));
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

    /// {@return the effects that need not wait any longer, in order}
    public List<Effect> take(@Nullable Effect toDisk, @Nullable ClusterView view, long nowMs) {
        var effects = new ArrayList<Effect>(host.size() + links.size() + notices.size() + 2);
        if (toDisk != null) {
            effects.add(toDisk);
        }
        // The data of a new primary must be ready before its view brings in clients. All else comes
        // after the view: a node that loses slots must turn clients away before it resumes held
        // writes, follows another node or drops keys, or it would acknowledge writes that the new
        // primary never gets.
        boolean free = !saves.awaitsBinding();
        if (free) {
            takeReadying(effects);
        }
        if (view != null) {
            effects.add(new Effect.PublishView(view, !viewStale));
        }
        if (free) {
            effects.addAll(host);
            host.clear();
            held.release(effects);
        }
        for (Effect effect : links) {
            if (!(effect instanceof Effect.Send send && held.holds(send, sentOn.remove(), nowMs))) {
                effects.add(effect);
            }
        }
        effects.addAll(notices);
        while (free
                && !saves.awaitsOwnRecord()
                && !answers.isEmpty()
                && saves.hasEnded(answers.getFirst().save)) {
            effects.add(answers.removeFirst().effect);
        }
        links.clear();
        notices.clear();
        saving = false;
        viewStale = false;
        timesStale = false;
        return effects;
    }

    /// Orders that change the role keep their order.
    private void takeReadying(List<Effect> effects) {
        for (int i = 0; i < host.size() && !(host.get(i) instanceof Effect.ReplicateFrom); ) {
            Effect effect = host.get(i);
            if (effect instanceof Effect.PromoteSelf || effect instanceof Effect.BeginHistory) {
                effects.add(host.remove(i));
            } else {
                i++;
            }
        }
    }
}
