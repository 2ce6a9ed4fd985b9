// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import dev.dunlin.base.secrets.Passwords;
import dev.dunlin.base.secrets.TlsFiles;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// The files that a client needs to be let in. They are read for each connection, because they may be renewed at any time.
record Login(@Nullable Path passwordFile, @Nullable TlsFiles tls) {
    static final String USAGE =
            "[--password-file FILE] [--node-tls-ca FILE [--node-tls-cert FILE --node-tls-key FILE]]";

    /// {@return empty if the options are not those of [#USAGE]}
    static Optional<Login> parse(List<String> options) {
        Map<String, Path> files = new HashMap<>();
        for (int i = 0; i + 1 < options.size(); i += 2) {
            files.put(options.get(i), Path.of(options.get(i + 1)));
        }
        Path ca = files.remove("--node-tls-ca");
        TlsFiles tls =
                ca == null
                        ? null
                        : new TlsFiles(
                                files.remove("--node-tls-cert"),
                                files.remove("--node-tls-key"),
                                "",
                                ca,
                                null);
        var login = new Login(files.remove("--password-file"), tls);
        return files.isEmpty() && options.size() % 2 == 0 ? Optional.of(login) : Optional.empty();
    }

    Optional<String> password() throws IOException {
        return passwordFile == null
                ? Optional.empty()
                : Optional.of(Passwords.read(passwordFile).all().getFirst());
    }

    /// {@return a socket that is not connected yet} With TLS it checks the name in the certificate, as client libraries do.
    Socket socket() throws IOException {
        if (tls == null) {
            return new Socket();
        }
        var socket = (SSLSocket) tls.load().context().getSocketFactory().createSocket();
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        return socket;
    }
}
