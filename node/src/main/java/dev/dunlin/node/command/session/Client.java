// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.session;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.receipt.RequestId;
import dev.dunlin.node.acl.User;
import dev.dunlin.node.cluster.ClientPorts;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.link.ClientLink;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.link.CloseReason;
import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.command.link.UnfinishedWork;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.node.pubsub.Subscriber;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.tracking.Tracker;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a node remembers about a connected client between its commands.
///
/// Thread: owned by the node's loop.
public final class Client {
    private final long id;
    private final ClientLink link;
    private final long createdAtMs;
    private final HeapAccount heap;

    private long lastCommandAtMs;
    private long commandCount;
    private int database;
    private boolean resp3;
    private boolean authenticated;
    private @Nullable User login;
    private @Nullable User streamUser;
    private boolean internal;
    private @Nullable NodeId internalNode;
    private String name = "";
    private String libraryName = "";
    private String libraryVersion = "";
    private boolean repliesOff;
    private boolean skipsThisReply;
    private boolean skipsNextReply;
    private boolean noEvict;
    private boolean noTouch;
    private boolean awaitsCommit = true;
    private boolean readOnly;
    private long holdSerial;
    private boolean followsRedirects;
    private boolean importSource;
    private long keepsExpiredSinceMs = ExpiryHolds.NONE;
    private boolean overfills;
    private boolean asking;
    private SlotSet copying = SlotSet.EMPTY;
    private boolean copiesExpired;
    private @Nullable UnfinishedWork unfinished;
    private @Nullable RequestId requestId;
    private boolean closeAfterReply;
    private boolean dismissed;
    private boolean writer;
    private boolean hasWritten;
    private boolean crossesSlots;
    private PortKind port = PortKind.ORDINARY;
    private boolean standalonePort;
    private boolean fromPrimary;
    private boolean replaysValkey;
    private boolean monitors;
    private boolean replica;
    private boolean script;
    private @Nullable Client scriptSender;
    private boolean gone;
    private @Nullable ClientWait blocked;
    private @Nullable Command lastCommand;
    private final Transaction transaction = new Transaction();
    private @Nullable Subscriber subscriber;
    private @Nullable Tracker tracker;

    /// Log offset after this client's last command, which WAIT waits for.
    private long logOffset;

    /// A client that is a part of the node, such as its primary or a script, and so has no share in the node's account.
    public Client(long id, ClientLink link, long steadyMs, boolean authenticated) {
        this(id, link, steadyMs, authenticated, HeapAccount.ofNode());
    }

    /// @param heap a new account
    public Client(
            long id, ClientLink link, long steadyMs, boolean authenticated, HeapAccount heap) {
        this.heap = heap;
        this.id = id;
        this.link = link;
        this.createdAtMs = steadyMs;
        this.lastCommandAtMs = steadyMs;
        this.authenticated = authenticated;
    }

    /// {@return a number that is unique within the node and rises with each connection}
    public long id() {
        return id;
    }

    public ClientLink link() {
        return link;
    }

    /// {@return the account for all that the Java heap holds for this client between commands}
    public HeapAccount heap() {
        return heap;
    }

    public long createdAtMs() {
        return createdAtMs;
    }

    public long lastCommandAtMs() {
        return lastCommandAtMs;
    }

    /// {@return the client's last command, whether or not it ran; null before the first
    /// command, or when there is no command of that name}
    public @Nullable Command lastCommand() {
        return lastCommand;
    }

    /// @param command null when there is no command of that name
    public void commandStarted(@Nullable Command command, long steadyMs) {
        lastCommand = command;
        crossesSlots = false;
        lastCommandAtMs = steadyMs;
        if (command != null
                && (command.has(Flag.WRITE)
                        || (command.has(Flag.PUBSUB) && command.has(Flag.MAY_REPLICATE)))) {
            sender().writer = true;
            sender().hasWritten = true;
        }
    }

    /// Counts a command that has run to its end. As in Redis, those of a script or transaction count too.
    public void countCommand() {
        sender().commandCount++;
    }

    long commandCount() {
        return commandCount;
    }

    /// {@return whether it has tried to write or to publish since the last call}
    public boolean takeHasWritten() {
        boolean written = hasWritten;
        hasWritten = false;
        return written;
    }

    /// {@return whether it has ever tried to write or to publish, also in a script}
    public boolean isWriter() {
        return writer;
    }

    public PortKind port() {
        return port;
    }

    public void port(PortKind kind) {
        port = kind;
    }

    /// {@return whether the node presents itself to this client as a server without a cluster}
    public boolean seesStandalone() {
        return sender().port == PortKind.PRIMARY || usesReplicaPort();
    }

    public boolean usesReplicaPort() {
        return sender().port == PortKind.REPLICA;
    }

    /// See [PortKind#STANDALONE].
    public void cameByStandalonePort() {
        standalonePort = true;
    }

    public boolean usesStandalonePort() {
        return sender().standalonePort;
    }

    /// {@return which addresses of nodes are reported to this client}
    public ClientPorts portsIn(ClusterMember member) {
        return member.portsFor(sender().link.usesTls(), sender().port == PortKind.EXTERNAL);
    }

    /// Notes that the running command, or the script or transaction that it is a part of, uses keys of several slots.
    public void crossedSlots() {
        sender().crossesSlots = true;
    }

    public boolean crossesSlots() {
        return crossesSlots;
    }

    /// Closes the connection after the replies of the commands that have run. A command that waits or is being checked gets no reply.
    public void dismiss() {
        ClientWait wait = blocked;
        if (wait != null) {
            wait.cancel();
            blocked = null;
        }
        dismissed = true;
        repliesOff = true;
        closeAfterReply = true;
        link.send(_ -> {});
    }

    /// Same as [#dismiss], but does not wait until the client has taken its replies.
    public void disconnect() {
        dismiss();
        link.close(CloseReason.ROLE_CHANGED);
    }

    public boolean isDismissed() {
        return dismissed;
    }

    public int database() {
        return database;
    }

    public void database(int number) {
        database = number;
    }

    public boolean resp3() {
        return resp3;
    }

    public void resp3(boolean on) {
        resp3 = on;
    }

    public boolean authenticated() {
        return authenticated;
    }

    public void logIn(User user) {
        authenticated = true;
        login = user;
        internal = false;
    }

    /// Called before it logs in as another user than `user`. What it goes on receiving still depends on that user's rights.
    public void loginEnds(User user) {
        if (isSubscribed()) {
            subscriber().loginEnds(user);
        }
        if ((monitors || replica) && streamUser == null) {
            streamUser = user;
        }
    }

    /// {@return the user that has sent MONITOR or PSYNC, unless that is the present login}
    public Optional<User> earlierStreamUser() {
        return Optional.ofNullable(streamUser);
    }

    /// Logs the client in as a Redis node of the cluster. It may then only import slots.
    public void logInInternally() {
        authenticated = true;
        internal = true;
    }

    public boolean isInternal() {
        return internal;
    }

    /// {@return the node that an internal client has said it is, or null}
    public @Nullable NodeId internalNode() {
        return internalNode;
    }

    public void internalNode(@Nullable NodeId node) {
        internalNode = node;
    }

    /// {@return the user that the client has logged in as; null before that, when it is `default`}
    public @Nullable User login() {
        return login;
    }

    /// {@return the name of the client's user, with one character for each byte}
    public String user() {
        return fromPrimary ? "(superuser)" : login == null ? User.DEFAULT : login.name();
    }

    /// {@return the name that CLIENT SETNAME gave, or an empty string}
    public String name() {
        return name;
    }

    public void name(String newName) {
        heap.charge(newName.length() - name.length());
        name = newName;
    }

    public String libraryName() {
        return libraryName;
    }

    public void libraryName(String newName) {
        heap.charge(newName.length() - libraryName.length());
        libraryName = newName;
    }

    public String libraryVersion() {
        return libraryVersion;
    }

    public void libraryVersion(String newVersion) {
        heap.charge(newVersion.length() - libraryVersion.length());
        libraryVersion = newVersion;
    }

    /// {@return whether the client does not want the reply to the running command (CLIENT REPLY)}
    public boolean wantsNoReply() {
        return repliesOff || skipsThisReply;
    }

    /// Sends every reply from now on, including the one to the running command.
    public void repliesOn() {
        repliesOff = false;
        skipsThisReply = false;
    }

    /// Sends no reply from now on, not even to the running command.
    public void repliesOff() {
        repliesOff = true;
    }

    /// Skips the reply to the command after the running one. Has no effect while replies are off, but does not undo an earlier
    /// call: one transaction may contain several of these commands.
    public void skipNextReply() {
        skipsNextReply |= !repliesOff;
    }

    public void commandEnded() {
        skipsThisReply = skipsNextReply;
        skipsNextReply = false;
        requestId = null;
        closeUnfinished();
    }

    /// {@return the id of its running or blocked command, if that needs a receipt}
    public @Nullable RequestId requestId() {
        return requestId;
    }

    public void requestId(RequestId id) {
        requestId = id;
    }

    /// {@return what its running command has done in earlier turns of the loop, or null}
    public @Nullable UnfinishedWork unfinished() {
        return unfinished;
    }

    public void unfinished(UnfinishedWork work) {
        unfinished = work;
    }

    private void closeUnfinished() {
        if (unfinished != null) {
            unfinished.close();
            unfinished = null;
        }
    }

    public boolean noEvict() {
        return noEvict;
    }

    public void noEvict(boolean on) {
        noEvict = on;
    }

    public boolean noTouch() {
        return noTouch;
    }

    public void noTouch(boolean on) {
        noTouch = on;
    }

    /// {@return whether its replies wait for the commit in lossless mode; see CLIENT DURABILITY}
    public boolean awaitsCommit() {
        return awaitsCommit;
    }

    public void awaitsCommit(boolean on) {
        awaitsCommit = on;
    }

    /// {@return the serial of the hold whose slots this client loads; 0 for none}
    public long holdSerial() {
        return holdSerial;
    }

    public void holdSerial(long serial) {
        holdSerial = serial;
    }

    /// {@return whether the client has sent READONLY, so that it may read from a replica}
    public boolean readOnly() {
        return readOnly || port == PortKind.REPLICA;
    }

    public void readOnly(boolean on) {
        readOnly = on;
    }

    /// {@return whether a replica may send the client to its primary, outside of a cluster too (CLIENT CAPA redirect)}
    public boolean followsRedirects() {
        return followsRedirects;
    }

    public void followsRedirects(boolean yes) {
        followsRedirects = yes;
    }

    /// {@return whether the client copies a data set here, and so sees expired keys (CLIENT IMPORT-SOURCE)}
    public boolean importSource() {
        return importSource;
    }

    public void importSource(boolean on) {
        importSource = on;
    }

    /// {@return its time in [ExpiryHolds]}
    public long keepsExpiredSinceMs() {
        return keepsExpiredSinceMs;
    }

    void keepsExpiredSinceMs(long unixMs) {
        keepsExpiredSinceMs = unixMs;
    }

    /// {@return whether its writes may take the node a little above `maxmemory`, to restore the backup of a full node}
    public boolean overfills() {
        return overfills;
    }

    public void overfills(boolean on) {
        overfills = on;
    }

    /// {@return whether the client has sent ASKING, which is valid for its next command or transaction}
    public boolean asking() {
        return asking;
    }

    public void asking(boolean on) {
        asking = on;
    }

    /// {@return the slots of another node whose keys the client may write, because it is that node and hands them over}
    public SlotSet copying() {
        return copying;
    }

    public void copying(SlotSet slots) {
        copying = slots;
    }

    /// {@return whether it is the source of a migration that sends expired keys too, because a follower still has them}
    public boolean copiesExpired() {
        return copiesExpired && !copying.isEmpty();
    }

    public boolean offersExpired() {
        return copiesExpired;
    }

    public void offersExpired(boolean on) {
        copiesExpired = on;
    }

    public boolean closeAfterReply() {
        return closeAfterReply;
    }

    /// Closes the connection when all replies so far are sent; no further command of the client runs.
    public void closeAfterReplies() {
        closeAfterReply = true;
    }

    /// {@return whether this is the link to our primary, whose commands are never refused}
    public boolean fromPrimary() {
        return fromPrimary;
    }

    public void fromPrimary(boolean yes) {
        fromPrimary = yes;
    }

    /// {@return whether its commands come from an append-only file that Valkey has written}
    public boolean replaysValkey() {
        return replaysValkey;
    }

    public void replaysValkey(boolean yes) {
        replaysValkey = yes;
    }

    /// {@return whether it has sent MONITOR}
    public boolean monitors() {
        return monitors;
    }

    public void monitors(boolean yes) {
        monitors = yes;
    }

    /// {@return whether a script sends the commands}
    public boolean isScript() {
        return script;
    }

    /// {@return the client that has sent the command: this one, or the one that runs the script}
    public Client sender() {
        Client other = scriptSender;
        return other == null ? this : other;
    }

    /// Says whose script is running.
    public void runsScriptOf(Client sender) {
        scriptSender = sender;
    }

    /// {@return a client whose commands come from a script}
    public static Client ofScript() {
        var client = new Client(0, ClientLink.NONE, 0, true);
        client.script = true;
        return client;
    }

    /// {@return whether the peer is one of our replicas}
    public boolean replica() {
        return replica;
    }

    public void replica(boolean yes) {
        replica = yes;
    }

    public @Nullable ClientWait blocked() {
        return blocked;
    }

    /// Stops running this client's commands until [#unblock].
    public void block(ClientWait why) {
        Invariant.check(
                blocked == null || blocked.kind().mayBecome(why.kind()),
                "a client has one wait at a time");
        blocked = why;
    }

    public boolean waitsFor(ClientWait.Kind kind) {
        return blocked != null && blocked.kind() == kind;
    }

    /// Ends a wait of the given kind. One that has replaced it goes on.
    public void unblock(ClientWait.Kind kind) {
        if (waitsFor(kind)) {
            blocked = null;
        }
    }

    /// {@return how many bytes the client's buffers, queued commands and other state take}
    public long memoryBytes() {
        return link.queryBufferBytes()
                + link.queryBufferFreeBytes()
                + link.outputMemoryBytes()
                + transaction.memoryBytes()
                + heap.bytes()
                + (subscriber == null ? 0 : subscriber.waitingBytes());
    }

    /// {@return whether its command runs a script, or queued commands of which one does}
    public boolean runsScripts(Command command) {
        return command.runsScripts()
                || (command.isExec()
                        && transaction.commands().stream().anyMatch(Command::runsScripts));
    }

    /// {@return whether its command runs other commands now, so that the size of the reply is unknown until data has changed}
    public boolean runsCommands(Command command) {
        return (command.isExec() || command.runsScripts())
                && command.isExec() == transaction.isOpen();
    }

    public Transaction transaction() {
        return transaction;
    }

    /// {@return the client's subscriptions; created by the first call}
    public Subscriber subscriber() {
        Subscriber known = subscriber;
        if (known == null) {
            known = new Subscriber(link, heap, this::resp3);
            subscriber = known;
        }
        return known;
    }

    /// {@return whether [#subscriber] was ever called}
    public boolean hasSubscriber() {
        return subscriber != null;
    }

    /// {@return whether the client has subscribed to anything}
    public boolean isSubscribed() {
        Subscriber known = subscriber;
        return known != null && known.isSubscribed();
    }

    /// {@return what the client wants to know of keys that it has read; null if it does not use CLIENT TRACKING}
    public @Nullable Tracker tracker() {
        return tracker;
    }

    public void tracker(@Nullable Tracker newTracker) {
        tracker = newTracker;
    }

    /// {@return the id of the client that receives this client's invalidation messages; 0 for
    /// itself, -1 for none}
    public long redirect() {
        Tracker used = tracker;
        if (used == null) {
            return -1;
        }
        Tracker.Outlet redirect = used.options().redirect();
        return redirect == null ? 0 : redirect.id();
    }

    /// {@return this client as one that hears of changed keys}
    public Tracker.Outlet trackingOutlet() {
        return new Tracker.Outlet() {
            @Override
            public long id() {
                return id;
            }

            @Override
            public void send(Consumer<ReplyWriter> message) {
                link.send(message);
            }

            @Override
            public boolean isSubscribed() {
                return Client.this.isSubscribed();
            }

            @Override
            public boolean isGone() {
                return gone;
            }
        };
    }

    /// Called when the client has disconnected.
    public void gone() {
        gone = true;
        name("");
        libraryName("");
        libraryVersion("");
        closeUnfinished();
    }

    public long logOffset() {
        return logOffset;
    }

    public void logOffset(long offset) {
        logOffset = offset;
    }

    /// Returns to the state of a new connection, for RESET. What CLIENT SETINFO and CAPA said stays, because the client's library is
    /// still the same. If the running command's reply is to be skipped, that stays too: it is the reply to RESET itself.
    public void reset(boolean authenticatedNow) {
        database = 0;
        resp3 = false;
        authenticated = authenticatedNow;
        login = null;
        streamUser = null;
        internal = false;
        name("");
        repliesOff = false;
        skipsNextReply = false;
        noEvict = false;
        noTouch = false;
        awaitsCommit = true;
        readOnly = false;
        holdSerial = 0;
        importSource = false;
        keepsExpiredSinceMs = ExpiryHolds.NONE;
        overfills = false;
        asking = false;
        copying = SlotSet.EMPTY;
        copiesExpired = false;
    }
}
