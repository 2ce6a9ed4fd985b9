// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A certificate authority for one test. It makes its files with `openssl`, as users do.
public final class Authority {
    private static final String NEW_KEY =
            "req -x509 -days 30 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256";

    private final Path directory;

    /// A certificate, its key, and the certificate of the authority that has signed it.
    public record Issued(Path certificate, Path key, Path ca) {
        /// {@return the options that give these files to a node or a redis-server}
        public List<String> serverOptions() {
            return List.of(
                    "--tls-cert-file",
                    certificate.toString(),
                    "--tls-key-file",
                    key.toString(),
                    "--tls-ca-cert-file",
                    ca.toString());
        }

        /// {@return the options that give these files to redis-cli}
        public List<String> cliOptions() {
            return List.of(
                    "--tls",
                    "--cert",
                    certificate.toString(),
                    "--key",
                    key.toString(),
                    "--cacert",
                    ca.toString());
        }
    }

    /// @param directory for its files; it is created, and no other authority may use it
    public Authority(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory).toAbsolutePath();
        openssl(
                NEW_KEY
                        + " -keyout ca.key -out ca.crt -subj /CN=authority-"
                        + directory.getFileName());
    }

    public Path certificate() {
        return directory.resolve("ca.crt");
    }

    /// Writes `name.crt` and `name.key`, for servers and clients alike. Doing so again renews them.
    ///
    /// @param name the common name
    /// @param alternativeNames such as `DNS:a.example` or `URI:spiffe://a`; if there are none, the names of the loopback address
    public Issued issue(String name, String... alternativeNames) throws IOException {
        return issueWith(name, "", alternativeNames);
    }

    /// Same, with further options of `openssl req`.
    public Issued issueWith(String name, String options, String... alternativeNames)
            throws IOException {
        String names =
                alternativeNames.length == 0
                        ? "DNS:localhost,IP:127.0.0.1,IP:::1"
                        : String.join(",", alternativeNames);
        openssl(
                (NEW_KEY + " " + options).strip()
                        + " -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE"
                        + " -keyout %s.key -out %s.crt -subj /CN=%s -addext subjectAltName=%s"
                                .formatted(name, name, name, names));
        return new Issued(
                directory.resolve(name + ".crt"), directory.resolve(name + ".key"), certificate());
    }

    /// Runs `openssl` in the authority's directory.
    ///
    /// @param arguments separated by spaces
    public void openssl(String arguments) throws IOException {
        var openssl = new ProcessBuilder(("openssl " + arguments).split(" ", -1));
        Programs.succeed(openssl.directory(directory.toFile()), "");
    }
}
