// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.replica;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.base.Invariant;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.feed.FeedMarks;
import dev.dunlin.formats.replication.ProtocolViolation;
import dev.dunlin.formats.replication.RdbTransferParser;
import dev.dunlin.formats.replication.RedisJsonMark;
import dev.dunlin.formats.replication.ReplicaStreamParser;
import dev.dunlin.formats.replication.ReplicatedCommand;
import dev.dunlin.formats.replication.SnapshotSink;
import dev.dunlin.node.loop.Dialer;
import dev.dunlin.node.loop.DirectReceive;
import dev.dunlin.node.loop.Failures;
import dev.dunlin.node.loop.ReceiveBuffers;
import dev.dunlin.node.replication.log.ReplicationId;
import dev.dunlin.node.replication.log.ReplicationState;
import dev.dunlin.node.replication.sync.LinkState;
import dev.dunlin.node.replication.sync.PeerSocket;
import dev.dunlin.node.replication.sync.PsyncHandshake;
import dev.dunlin.node.replication.sync.PsyncRequest;
import dev.dunlin.node.replication.sync.ReplicaIdentity;
import dev.dunlin.node.replication.sync.ReplicationConfig;
import dev.dunlin.node.replication.sync.ReplicationHost;
import dev.dunlin.node.replication.sync.SpoolFile;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One connection of a replica to its primary, from connect to close. A lost link is replaced by a new object.
///
/// ```
/// CONNECTING -> HANDSHAKE -> TRANSFER -> LOADING -> CONNECTED
///                   |                                   ^
///                   +---------- +CONTINUE --------------+
/// ```
///
/// [LinkState] has the cause of each transition, and checks it.
///
/// The data set is written to a temporary file, and loaded only when it is complete and readable. So a failed sync costs only time:
/// the old data is still there. While the file is being loaded, nothing is read from the connection.
///
/// The link closes at the first write that cannot be applied. That write is neither logged nor acknowledged.
///
/// Thread: the node's loop; files are written and names resolved in the background. Memory: one command or transaction, and what
/// waits to be written to the temporary file.
public final class ReplicaLink extends ChannelInboundHandlerAdapter
        implements ReplicaStreamParser.Handler, SnapshotSink, DirectReceive.Receiver {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLink.class);
    private static final int DATABASE_DIGITS_MAX = 9;

    /// The kernel doubles the delay between its connection attempts. After a partition, a new
    /// connection gets through sooner.
    private static final long CONNECT_MS_MAX = 5000;

    /// The link has not carried a write.
    static final long NO_WRITE = -1;

    /// Is told what happens to the link.
    interface Owner {
        /// The link entered another state.
        void onState(ReplicaLink link, LinkState state);

        /// The primary offers its whole data set.
        ///
        /// @return false to refuse it and close the link
        boolean acceptsFullSync(PsyncHandshake.Action.FullSync offer);

        /// The primary sends its whole data set, so our own replicas have to sync again too.
        void onFullSync(ReplicaLink link);

        /// Our data is about to be deleted, because the primary's has arrived.
        void onDataGone(ReplicaLink link);

        /// The primary's data is loaded. The link may have been lost in the meantime.
        void onDataLoaded(ReplicaLink link);

        /// The primary has a new replication id.
        void onNewHistory(ReplicaLink link);

        /// The peer refused to take over as primary.
        void onRefused(ReplicaLink link);

        /// A write could not be applied, so our data differs from the primary's. The link closes next.
        void onDiverged(String reason);

        /// The link is closed.
        ///
        /// @param forget whether our data may not match our offset any more, so that the next sync must be a full one
        void onClosed(ReplicaLink link, String reason, boolean forget);
    }

    private final ReplicationState state;
    private final ReplicationConfig config;
    private final ReplicationHost host;
    private final EventLoop loop;
    private final Owner owner;
    private final PsyncHandshake handshake;
    private final Optional<NodeId> primaryId;
    private final StringBuilder line = new StringBuilder();

    private LinkState linkState = LinkState.CONNECTING;
    private @Nullable PeerSocket socket;
    private long heardMs;

    /// Why the connection was lost in LOADING, or null.
    private @Nullable String lostWhileLoading;

    private @Nullable RdbTransferParser transfer;

    /// Whether the old data is gone and the load has not ended. LOADING begins earlier, with the sync and the check of the file.
    private boolean loadStarted;

    private @Nullable SpoolFile spool;
    private ReplicationId fullSyncId = ReplicationId.NONE;
    private long fullSyncOffset;
    private ByteBuf early = Unpooled.EMPTY_BUFFER;

    private @Nullable ReplicaStreamParser stream;
    private int db;
    private boolean inTransaction;

    /// It may be set in any state, but stops the reading only in CONNECTED.
    private boolean throttled;

    /// Set from the offer until the end of the load. It stays set if the link closes in between.
    private boolean fullSyncOffered;

    private long lastWriteOffset = NO_WRITE;

    /// What this node has last acknowledged as a member of an in-sync set.
    private long memberOffset = -1;

    /// Whether the last command was PING, REPLCONF or PUBLISH, which are not effects of writes.
    private boolean control;

    ReplicaLink(
            ReplicationState state,
            ReplicationConfig config,
            ReplicationHost host,
            EventLoop loop,
            Owner owner,
            @Nullable NodeId ownId,
            Optional<NodeId> primaryId,
            PsyncRequest request) {
        this.state = state;
        this.config = config;
        this.host = host;
        this.loop = loop;
        this.owner = owner;
        this.heardMs = host.steadyMs();
        this.handshake =
                new PsyncHandshake(
                        config.identity(), primaryId, request, config.timeoutMs(), host.steadyMs());
        this.primaryId = primaryId;
        handshake.introduce(ownId, identity());
    }

    private @Nullable ReplicaIdentity identity() {
        return primaryId.map(host.inSync()::identityFor).orElse(null);
    }

    // ---- From the owner ----

    /// Opens the connection. A failure is reported to [Owner#onClosed].
    void connect(ChannelFactory<? extends Channel> channels, String primaryHost, int primaryPort) {
        // Later, because the owner does not expect a failure before this method returns.
        if (!Failures.offer(
                loop, Failures.reported(() -> open(channels, primaryHost, primaryPort)))) {
            close("node is stopping", false);
        }
    }

    public LinkState linkState() {
        return linkState;
    }

    /// {@return when we last heard from the primary}
    public long heardMs() {
        return heardMs;
    }

    /// {@return whether the link has carried the command stream}
    boolean wasUp() {
        return stream != null;
    }

    /// {@return whether the primary has offered its data set, and it is not loaded}
    boolean isFullSyncUnfinished() {
        return fullSyncOffered;
    }

    /// {@return offset after the last write that this link has carried, or [#NO_WRITE]}
    long lastWriteOffset() {
        return lastWriteOffset;
    }

    /// {@return bytes received of the data set that is being transferred, or 0}
    long transferReceivedBytes() {
        return transfer == null ? 0 : transfer.receivedBytes();
    }

    long transferTotalBytes() {
        return transfer == null ? UNKNOWN_BYTES : transfer.totalBytes();
    }

    /// {@return the connection, or null while there is none}
    @Nullable PeerSocket socket() {
        return socket;
    }

    /// {@return offset after the last byte received; the log's offset is the one that was applied}
    long receivedOffset() {
        return stream == null ? state.log().offset() : stream.receivedOffset();
    }

    boolean hasValkeyJson() {
        return handshake.hasValkeyJson();
    }

    /// Passes the current time to the handshake, because it checks its own timeout.
    void tick(long steadyMs, long timeoutMs) {
        if (!handshake.done()) {
            handshake.timeout(timeoutMs);
            act(handshake.step(new PsyncHandshake.Event.Tick(steadyMs)));
        }
    }

    /// Tells the primary how much of its stream this node has applied, and has on disk.
    public void sendAck() {
        var words =
                new ArrayList<>(List.of("REPLCONF", "ACK", Long.toString(state.log().offset())));
        long fsynced = host.fsyncedOffset();
        if (fsynced >= 0) {
            words.addAll(List.of("FACK", Long.toString(fsynced)));
        }
        memberOffset = host.inSync().acknowledgedOffset();
        ReplicaIdentity identity = memberOffset < 0 ? null : identity();
        if (identity != null) {
            words.addAll(
                    List.of(
                            ReplicaIdentity.OPTION,
                            identity.toString(),
                            ReplicaIdentity.OFFSET_OPTION,
                            Long.toString(memberOffset)));
        }
        send(words);
    }

    /// Acknowledges at once if this node has more as a member of an in-sync set.
    void sendAckIfDue() {
        if (linkState == LinkState.CONNECTED && host.inSync().acknowledgedOffset() > memberOffset) {
            sendAck();
        }
    }

    /// Stops or resumes reading the primary's commands. They have to wait while this node's disk cannot keep up.
    void throttle(boolean hold) {
        throttled = hold;
        if (linkState == LinkState.CONNECTED) {
            setAutoRead(!hold);
        }
    }

    /// Shows the primary that this node is alive, and tests the connection.
    public void sendKeepAlive() {
        sendText("\n");
    }

    /// Closes the link. The owner is notified once, during this call.
    ///
    /// @param forget whether our data may not match our offset any more
    public void close(String reason, boolean forget) {
        if (isClosed()) {
            return;
        }
        boolean loading = linkState == LinkState.LOADING && loadStarted;
        linkState = linkState.to(LinkState.NONE);
        PeerSocket open = socket;
        if (open != null) {
            open.close();
        }
        if (spool != null) {
            spool.close();
        }
        // The parser may be on the call stack, so it is released in a later task.
        loop.execute(this::release);
        if (loading) {
            host.cancelLoad();
        }
        owner.onClosed(this, reason, forget || loading);
    }

    /// Closes the link after an error. In the command stream, an error means that a write is missing, or applied in part.
    private void fail(String reason) {
        if (linkState == LinkState.CONNECTED) {
            owner.onDiverged(reason);
        }
        close(reason, false);
    }

    private void release() {
        if (stream != null) {
            stream.close();
            stream = null;
        }
        early.release();
        early = Unpooled.EMPTY_BUFFER;
    }

    // ---- Connection ----

    private void open(
            ChannelFactory<? extends Channel> channels, String primaryHost, int primaryPort) {
        if (isClosed()) {
            return;
        }
        var bootstrap =
                new Bootstrap()
                        .group(loop)
                        .channelFactory(channels)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(
                                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                                (int) Math.min(config.timeoutMs(), CONNECT_MS_MAX))
                        .option(ChannelOption.RECVBUF_ALLOCATOR, new ReceiveBuffers())
                        .handler(this);
        ChannelFuture connecting = Dialer.connect(bootstrap, primaryHost, primaryPort);
        socket = new PeerSocket(connecting.channel());
        connecting.addListener(done -> {
            if (!done.isSuccess()) {
                close("cannot connect: " + done.cause().getMessage(), false);
            }
        });
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (!isClosed()) {
            DirectReceive.start(ctx.channel(), this);
            enter(LinkState.HANDSHAKE);
            heardMs = host.steadyMs();
            act(handshake.step(new PsyncHandshake.Event.Connected(heardMs)));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        lost("connection closed by the primary");
    }

    /// The connection was lost. A load still runs to its end: afterwards our data matches an offset of the primary's history, so
    /// a partial sync may follow.
    private void lost(String reason) {
        if (linkState == LinkState.LOADING) {
            lostWhileLoading = reason;
        } else {
            close(reason, false);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            lost("connection failed: " + cause.getMessage());
        } else if (!host.endsNode(cause)) {
            // This is a bug in this node, and a command may have been applied only in part.
            LOG.error("replication link failed", cause);
            fail("internal error: " + cause);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (!(message instanceof ByteBuf in)) {
            ReferenceCountUtil.release(message);
            throw Invariant.broken("not bytes: " + message.getClass());
        }
        try {
            onReceived(in);
        } finally {
            in.release();
        }
    }

    /// The bytes of a data set are kept until they are in the temporary file.
    @Override
    public boolean borrowsBytes() {
        return linkState == LinkState.CONNECTED;
    }

    @Override
    public void onReceived(ByteBuf in) {
        heardMs = host.steadyMs();
        state.stats().bytesReceived += in.readableBytes();
        try {
            read(in);
        } catch (ProtocolViolation violation) {
            // As in Redis: if the primary's stream cannot be parsed, what we have applied of it may
            // be wrong too.
            fail("protocol error: " + violation.getMessage());
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        onReadComplete();
    }

    @Override
    public void onReadComplete() {
        if (!inTransaction) {
            state.log().publish();
            sendAckIfDue();
        }
    }

    private void read(ByteBuf in) throws ProtocolViolation {
        while (in.isReadable() && !isClosed()) {
            switch (linkState) {
                case HANDSHAKE -> readLine(in);
                case TRANSFER -> readTransfer(in);
                case LOADING -> keepEarly(in);
                case CONNECTED -> readStream(in);
                case NONE, CONNECT, CONNECTING ->
                        throw Invariant.broken("bytes in state " + linkState);
            }
        }
    }

    private boolean isClosed() {
        return linkState == LinkState.NONE;
    }

    private void enter(LinkState next) {
        linkState = linkState.to(next);
        owner.onState(this, next);
    }

    // ---- Handshake ----

    private void readLine(ByteBuf in) throws ProtocolViolation {
        byte b = in.readByte();
        if (b != '\n') {
            if (line.length() == PsyncHandshake.LINE_BYTES_MAX) {
                throw new ProtocolViolation("line of the handshake is too long");
            }
            line.append((char) (b & 0xff));
            return;
        }
        if (!line.isEmpty() && line.charAt(line.length() - 1) == '\r') {
            line.setLength(line.length() - 1);
        }
        String text = line.toString();
        line.setLength(0);
        act(handshake.step(new PsyncHandshake.Event.Line(text, heardMs)));
        if (fullSyncOffered && text.startsWith("-")) {
            LOG.warn("PSYNC refused, trying SYNC reply=\"{}\"", text);
        }
    }

    private void act(List<PsyncHandshake.Action> actions) {
        for (PsyncHandshake.Action action : actions) {
            switch (action) {
                case PsyncHandshake.Action.SendCommand(List<String> words) -> send(words);
                case PsyncHandshake.Action.SendInline(String words) -> sendText(words + "\r\n");
                case PsyncHandshake.Action.GiveUp(
                                PsyncHandshake.Failure failure,
                                String detail) -> {
                    if (failure == PsyncHandshake.Failure.FAILOVER_REFUSED) {
                        owner.onRefused(this);
                    }
                    close("handshake failed: " + failure + " " + detail, false);
                }
                case PsyncHandshake.Action.FullSync offer -> {
                    fullSyncOffered = true;
                    if (owner.acceptsFullSync(offer)) {
                        startTransfer(offer.id(), offer.offset());
                    } else {
                        close("full sync refused: the primary has older data", false);
                    }
                }
                case PsyncHandshake.Action.PartialSync(Optional<ReplicationId> id) ->
                        startStream(id);
            }
        }
    }

    private void send(List<String> words) {
        PeerSocket open = socket;
        if (open != null) {
            open.sendCommand(words);
        }
    }

    private void sendText(String text) {
        PeerSocket open = socket;
        if (open != null) {
            open.send(text);
        }
    }

    // ---- Full sync ----

    private void startTransfer(Optional<ReplicationId> id, long offset) {
        LOG.info(
                "full sync from the primary id={} offset={}",
                id.orElse(ReplicationId.NONE),
                offset);
        // Without a replication id from the primary, use a random one: it matches no other node's.
        fullSyncId = id.orElseGet(() -> ReplicationId.random(state.random()));
        fullSyncOffset = Math.max(0, offset);
        transfer = new RdbTransferParser(this);
        String prefix = "temp-sync-" + config.listeningPort() + "-";
        Path file =
                host.snapshotDirectory()
                        .resolve(prefix + heardMs + "." + System.identityHashCode(this) + ".rdb");
        spool = new SpoolFile(file, host.background(), loop, () -> setAutoRead(true));
        // A node that is killed during a sync leaves a file as large as its data.
        spool.deleteLeftovers(prefix);
        enter(LinkState.TRANSFER);
        owner.onFullSync(this);
    }

    private void readTransfer(ByteBuf in) throws ProtocolViolation {
        RdbTransferParser parser = transfer;
        SpoolFile file = spool;
        if (parser == null || file == null) {
            throw Invariant.broken("no transfer");
        }
        parser.feed(in);
        if (file.failure() != null) {
            onStored(file, Optional.of(file.failure()));
        } else if (parser.done()) {
            enter(LinkState.LOADING);
            setAutoRead(false);
            file.finish(error -> onStored(file, error));
        } else if (file.full()) {
            setAutoRead(false);
        }
    }

    @Override
    public void onStart(long totalBytes) {
        LOG.info("receiving the data set from the primary bytes={}", totalBytes);
    }

    @Override
    public void onBytes(ByteBuf buffer, int index, int length) {
        SpoolFile file = spool;
        if (file != null) {
            file.write(buffer.retainedSlice(index, length));
        }
    }

    @Override
    public void onEnd() {
        // The caller of the parser continues from here.
    }

    private void onStored(SpoolFile file, Optional<IOException> error) {
        if (isClosed()) {
            return;
        }
        if (error.isPresent()) {
            close("data set not stored: " + error.get().getMessage(), false);
            return;
        }
        host.check(file.path(), problem -> onChecked(file, problem));
    }

    private void onChecked(SpoolFile file, Optional<String> problem) {
        if (isClosed()) {
            return;
        }
        if (problem.isPresent()) {
            close("data set refused, the old data is kept: " + problem.get(), false);
            return;
        }
        loadStarted = true;
        owner.onDataGone(this);
        host.load(file.path(), this::onLoaded);
    }

    private void onLoaded(ReplicationHost.LoadResult result) {
        if (isClosed()) {
            return;
        }
        loadStarted = false;
        switch (result) {
            case ReplicationHost.LoadResult.Failed(String reason) ->
                    close("data set not loaded: " + reason, true);
            case ReplicationHost.LoadResult.Loaded(int streamDb) -> onLoaded(streamDb);
        }
    }

    private void onLoaded(int streamDb) {
        state.fullSynced(fullSyncId, fullSyncOffset, streamDb);
        if (spool != null) {
            spool.close();
            spool = null;
        }
        transfer = null;
        fullSyncOffered = false;
        owner.onDataLoaded(this);
        if (lostWhileLoading != null) {
            close(lostWhileLoading, false);
            return;
        }
        beginStream(streamDb);
        ByteBuf first = early;
        early = Unpooled.EMPTY_BUFFER;
        try {
            read(first);
        } catch (ProtocolViolation violation) {
            fail("protocol error: " + violation.getMessage());
        } finally {
            first.release();
        }
        state.log().publish();
        setAutoRead(true);
    }

    /// Keeps bytes that arrived before reading could be stopped.
    private void keepEarly(ByteBuf in) {
        if (early.capacity() == 0) {
            early = Unpooled.directBuffer(in.readableBytes());
        }
        early.writeBytes(in);
    }

    private void setAutoRead(boolean on) {
        PeerSocket open = socket;
        boolean held =
                linkState == LinkState.LOADING || (throttled && linkState == LinkState.CONNECTED);
        if (open != null && !(on && held)) {
            open.autoRead(on);
        }
    }

    // ---- Command stream ----

    private void startStream(Optional<ReplicationId> id) {
        boolean changed = id.isPresent() && state.continued(id.get());
        state.log().enableBacklog();
        LOG.info("partial sync from the primary offset={} id={}", state.log().offset(), id);
        beginStream(Math.max(0, state.log().streamDb()));
        if (changed) {
            owner.onNewHistory(this);
        }
    }

    private void beginStream(int streamDb) {
        db = streamDb;
        stream =
                new ReplicaStreamParser(
                        state.log().offset(), ReplicaStreamParser.HELD_BYTES_MAX, this);
        stream.limitArguments(HeapBudget.replicatedArgumentsMax());
        heardMs = host.steadyMs();
        enter(LinkState.CONNECTED);
        if (throttled) {
            setAutoRead(false);
        }
        // After a data set that ends with a mark, the primary sends nothing before this ACK.
        sendAck();
    }

    private void readStream(ByteBuf in) throws ProtocolViolation {
        ReplicaStreamParser parser = stream;
        if (parser == null) {
            throw Invariant.broken("no stream");
        }
        parser.feed(in);
    }

    @Override
    public int onAhead(long address, int bytes) {
        return isClosed() ? bytes : host.lookAhead(db, address, bytes);
    }

    @Override
    public void onCommand(ReplicatedCommand command) {
        if (isClosed()) {
            return;
        }
        control = false;
        if (command.is(0, "select") && command.argumentCount() == 2) {
            db = database(command.text(1));
        } else if (command.is(0, "replconf")) {
            boolean ofDataSet = command.is(1, "capa") && !isIdleMark(command);
            control = !inTransaction && !ofDataSet;
            if (command.argumentCount() == 3) {
                state.timeMarked(FeedMarks.timeOf(command.text(2)));
            }
            if (ofDataSet) {
                // It is about the data set; see the keyspace's MigratingSlots.
                applyWrite(command);
            } else if (command.is(1, "getack")) {
                // Sends the offset before this record, which does not count as
                // applied yet. Redis does the same.
                sendAck();
            }
        } else if (command.is(0, "ping")) {
            control = !inTransaction;
        } else if (command.is(0, "publish") || command.is(0, "spublish")) {
            control = !inTransaction;
            // A message that is not delivered leaves the data as it should be.
            host.apply(db, command);
        } else {
            applyWrite(command);
        }
    }

    private static boolean isIdleMark(ReplicatedCommand command) {
        return command.argumentCount() == 3
                && FeedMarks.textOf(FeedMarks.IDLE, command.text(2)) != null;
    }

    private void applyWrite(ReplicatedCommand command) {
        if (handshake.hasRedisJson()) {
            // In place, so that our own log has the mark too.
            RedisJsonMark.put(command);
        }
        String failure = host.apply(db, command);
        if (failure != null) {
            fail(failure);
        }
    }

    private int database(String text) {
        boolean decimal = !text.isEmpty() && text.length() <= DATABASE_DIGITS_MAX;
        for (int i = 0; decimal && i < text.length(); i++) {
            decimal = text.charAt(i) >= '0' && text.charAt(i) <= '9';
        }
        if (!decimal) {
            fail("SELECT of an invalid database");
            return db;
        }
        int selected = Integer.parseInt(text);
        if (selected >= host.databases()) {
            fail(
                    "the primary uses database "
                            + selected
                            + ", and this node has only "
                            + host.databases());
            return db;
        }
        return selected;
    }

    @Override
    public void onTransactionStart() {
        inTransaction = true;
        if (!isClosed()) {
            host.transactionStarted();
        }
    }

    @Override
    public void onTransactionEnd() {
        inTransaction = false;
        if (!isClosed()) {
            host.transactionEnded();
        }
    }

    @Override
    public void onApplied(ByteBuf buffer, int index, int length) {
        if (isClosed()) {
            return;
        }
        // Empty lines before a command count in the stream, but do not belong to the command.
        int lead = 0;
        while (lead < length && buffer.getByte(index + lead) != '*') {
            lead++;
        }
        if (control || lead == length) {
            state.log().appendControl(buffer, index, length, db);
            return;
        }
        if (lead > 0) {
            state.log().appendControl(buffer, index, lead, db);
        }
        state.log().appendApplied(buffer, index + lead, length - lead, db);
        lastWriteOffset = state.log().offset();
    }
}
