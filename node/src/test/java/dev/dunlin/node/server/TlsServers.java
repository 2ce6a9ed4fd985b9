// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.base.secrets.TlsFiles;
import dev.dunlin.node.config.CommandLine;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.testkit.Authority;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;

/// Nodes and redis-servers that have a plain port and a TLS port, with certificates of one authority.
public final class TlsServers implements AutoCloseable {
    public final Authority authority;
    public final Authority.Issued server;
    public final Authority.Issued client;
    public final SSLContext context;

    private final Path directory;
    private final ArrayDeque<Runnable> ends = new ArrayDeque<>();

    /// A server of either kind.
    public record Server(int port, int tlsPort, SSLContext context, Path home, Runnable end) {
        public RawConnection connect() {
            return new RawConnection(tlsPort, context.getSocketFactory());
        }

        public String ask(Object... words) {
            try (var connection = connect()) {
                return connection.call(Programs.words(words));
            }
        }

        public String askPlain(Object... words) {
            return RawConnection.once(port, Programs.words(words));
        }

        public void await(String part, Object... words) {
            try (var connection = connect()) {
                Await.until(
                        part + " in " + List.of(words),
                        () -> connection.call(Programs.words(words)).contains(part));
            }
        }
    }

    public TlsServers(Path directory) throws IOException {
        this.directory = directory;
        authority = new Authority(directory.resolve("ours"));
        server = authority.issue("server");
        client = authority.issue("client");
        context = files(client).load().context();
    }

    public static TlsFiles files(Authority.Issued issued) {
        return new TlsFiles(issued.certificate(), issued.key(), "", issued.ca(), null);
    }

    /// {@return what makes the sockets of a client that has this certificate}
    public static SocketFactory sockets(Authority.Issued issued) throws IOException {
        return files(issued).load().context().getSocketFactory();
    }

    /// {@return a client that trusts our authority, and has a certificate from another one of the same name}
    public Authority.Issued untrusted() throws IOException {
        var issued = new Authority(directory.resolve("forged/ours")).issue("untrusted");
        return new Authority.Issued(issued.certificate(), issued.key(), authority.certificate());
    }

    public Server node(Object... options) throws Exception {
        int tlsPort = Ports.free();
        Path home = directory.resolve("node-" + tlsPort);
        String[] words =
                Programs.words(
                        "--bind 127.0.0.1",
                        "--repl-diskless-sync-delay 0",
                        "--port",
                        Ports.free(),
                        "--dir",
                        home,
                        "--tls-port",
                        tlsPort,
                        server.serverOptions(),
                        options);
        Settings settings =
                CommandLine.parse(List.of(words), InputStream.nullInputStream()).settings();
        Node node = TestNodes.ready(Node.start(settings, () -> {}));
        ends.push(node::close);
        return new Server(
                settings.get(Directives.PORT),
                settings.get(NetworkDirectives.TLS_PORT),
                context,
                home,
                node::close);
    }

    public Server redis(Object... options) throws IOException {
        int tlsPort = Ports.free();
        var process =
                ServerProcess.standalone(
                        Kind.REDIS,
                        directory,
                        "--tls-port",
                        tlsPort,
                        server.serverOptions(),
                        options);
        ends.push(process::close);
        return new Server(process.port(), tlsPort, context, process.home(), process::close);
    }

    @Override
    public void close() {
        ends.forEach(Runnable::run);
    }
}
