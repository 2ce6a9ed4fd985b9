// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.link.CloseReason;
import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.node.resp.RespError;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// All clients that are connected to a node, in the order in which they have connected.
///
/// Thread: owned by the node's loop.
public final class ClientRegistry {
    /// About what an idle connection takes of the Java heap.
    private static final int CONNECTION_BYTES = 3 * 1024;

    private final Map<Long, Client> clients = new LinkedHashMap<>();
    private final Consumer<Client> gone;

    /// For the connections themselves, whatever their clients do.
    private final HeapAccount connections;

    private BiConsumer<Client, List<String>> onCertified = (client, names) -> {};
    private Consumer<Client> onHandshakeFailed = client -> {};
    private long lastId;
    private int reserved;
    private int ofSentinelPort;
    private boolean closed;

    /// @param gone called for each client that has disconnected
    public ClientRegistry(Consumer<Client> gone, HeapAccount node) {
        this.connections = node.open();
        this.gone = gone;
    }

    /// {@return the id of a client that is about to connect}
    public long nextId() {
        return ++lastId;
    }

    /// Sets the listener for the names that `tls-auth-clients-user` finds in a client's
    /// certificate, before the client's first command.
    public void onCertified(BiConsumer<Client, List<String>> listener) {
        onCertified = listener;
    }

    /// Sets the listener for clients whose TLS handshake fails.
    public void onHandshakeFailed(Consumer<Client> listener) {
        onHandshakeFailed = listener;
    }

    void handshakeFailed(Client client) {
        onHandshakeFailed.accept(client);
    }

    void certified(Client client, List<String> names) {
        if (!names.isEmpty()) {
            onCertified.accept(client, names);
        }
    }

    void add(Client client) {
        clients.put(client.id(), client);
        ofSentinelPort += client.port() == PortKind.SENTINEL ? 1 : 0;
        connections.charge(CONNECTION_BYTES);
    }

    /// {@return the account of a client that is about to connect}
    HeapAccount openAccount() {
        return connections.open();
    }

    /// {@return whether the Java heap has room for another connection} What other clients keep does not count, so that they cannot lock out an operator.
    boolean hasRoom() {
        return (size() + 1L) * CONNECTION_BYTES <= HeapBudget.keptBytesMax();
    }

    /// {@return whether the Sentinel port may have another connection} Its connections get half as much of the Java heap as the others.
    boolean hasRoomAtSentinel(int countMax) {
        return ofSentinelPort < countMax
                && (ofSentinelPort + 1L) * CONNECTION_BYTES <= HeapBudget.keptBytesMax() / 2;
    }

    /// Closes all connections at once, and accepts no more.
    public void close() {
        closed = true;
        List.copyOf(clients.values()).forEach(client -> client.link().close(CloseReason.SHUTDOWN));
    }

    /// {@return whether all connections were closed, because the node ends}
    public boolean isClosed() {
        return closed;
    }

    void remove(Client client) {
        if (clients.remove(client.id()) != null) {
            ofSentinelPort -= client.port() == PortKind.SENTINEL ? 1 : 0;
            connections.release(CONNECTION_BYTES);
            gone.accept(client);
        }
    }

    /// {@return how many connections count towards `maxclients`}
    int size() {
        return clients.size() - ofSentinelPort + reserved;
    }

    /// Counts a connection that is not a client of this node, because it is held or relayed.
    public void reserve() {
        reserved++;
        connections.charge(CONNECTION_BYTES);
    }

    /// Undoes [#reserve].
    public void release() {
        reserved--;
        connections.release(CONNECTION_BYTES);
    }

    public Collection<Client> all() {
        return Collections.unmodifiableCollection(clients.values());
    }

    /// {@return the client with this id, or null}
    public @Nullable Client find(long id) {
        return clients.get(id);
    }

    int count() {
        return clients.size();
    }

    /// Called when the node has stopped being a primary. Clients blocked on a command that only a primary
    /// can complete get an error and are disconnected. Those that follow redirections are sent to the new primary, or go on waiting
    /// for what they may read here.
    ///
    /// @param redirect returns the error that sends a client there with its command, or null
    public void endWaitsForPrimary(BiFunction<Client, Command, @Nullable RespError> redirect) {
        for (Client client : List.copyOf(clients.values())) {
            var blocked = client.blocked();
            Command command = client.lastCommand();
            if (blocked == null || command == null || !blocked.endsWithRole()) {
                continue;
            }
            RespError elsewhere = redirect.apply(client, command);
            if (elsewhere != null) {
                blocked.cancel();
                client.link().endWait(reply -> reply.error(elsewhere));
            } else if (!client.followsRedirects() || !command.has(Flag.READONLY)) {
                blocked.cancel();
                client.unblock(blocked.kind());
                client.closeAfterReplies();
                client.link().send(reply -> reply.error(RespError.UNBLOCKED_BY_ROLE_CHANGE));
            }
        }
    }
}
