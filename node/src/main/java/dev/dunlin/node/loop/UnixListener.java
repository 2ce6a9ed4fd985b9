// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.clusterbus.transport.AcceptPause;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The listening socket of `unixsocket`, and its file.
///
/// Thread: the node's owner.
public final class UnixListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UnixListener.class);

    /// The system has room for 108 bytes, and the JDK keeps two of them.
    private static final int PATH_BYTES_MAX = 106;

    private static final int TYPE_BITS = 0170000;
    private static final int TYPE_SOCKET = 0140000;

    private final Path file;
    private final Channel channel;

    private UnixListener(Path file, Channel channel) {
        this.file = file;
        this.channel = channel;
    }

    /// Listens at `file`, in place of a socket that an earlier process may have left there.
    ///
    /// @param permissions 0 for those that the umask gives
    /// @param group empty for that of the process
    public static UnixListener open(
            ServerBootstrap bootstrap,
            Transport transport,
            Path file,
            int permissions,
            String group)
            throws IOException {
        makeRoom(file);
        ChannelFuture bound =
                bootstrap
                        .channel(transport.unixServerChannel())
                        .handler(new AcceptPause("clients on " + file))
                        .register()
                        .awaitUninterruptibly();
        // On the loop both steps are complete when they return, unlike `ServerBootstrap.bind`.
        if (bound.isSuccess()) {
            bound = bound.channel().bind(transport.unixAddress(file)).awaitUninterruptibly();
            bound.addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        }
        if (!bound.isSuccess()) {
            throw refusal(file, String.valueOf(bound.cause().getMessage()));
        }
        var listener = new UnixListener(file, bound.channel());
        try {
            if (!group.isEmpty()) {
                Files.setAttribute(
                        file,
                        "posix:group",
                        file.getFileSystem()
                                .getUserPrincipalLookupService()
                                .lookupPrincipalByGroupName(group));
            }
            if (permissions != 0) {
                Files.setAttribute(file, "unix:mode", permissions);
            }
            return listener;
        } catch (IOException e) {
            listener.close();
            throw refusal(
                    file,
                    e instanceof UserPrincipalNotFoundException
                            ? "there is no group " + group
                            : "its group or permissions cannot be set: " + e.getMessage());
        }
    }

    private static void makeRoom(Path file) throws IOException {
        if (file.toString().getBytes(UTF_8).length > PATH_BYTES_MAX) {
            throw refusal(file, "the path is longer than " + PATH_BYTES_MAX + " bytes");
        }
        if (!Files.isWritable(file.resolveSibling("."))) {
            throw refusal(file, "its directory is missing, or this user may not write to it");
        }
        if (Files.exists(file)) {
            if (((int) Files.getAttribute(file, "unix:mode") & TYPE_BITS) != TYPE_SOCKET) {
                throw refusal(file, "it exists and is not a socket");
            }
            Files.delete(file);
        }
    }

    private static IOException refusal(Path file, String reason) {
        return new IOException("cannot listen on unixsocket " + file + ": " + reason);
    }

    @Override
    public void close() {
        channel.close().awaitUninterruptibly();
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("unixsocket not removed file={} cause={}", file, e.toString());
        }
    }
}
