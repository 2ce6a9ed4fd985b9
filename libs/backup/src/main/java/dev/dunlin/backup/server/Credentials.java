// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.base.secrets.Passwords;
import dev.dunlin.base.secrets.Renewal;
import dev.dunlin.base.secrets.TlsFiles;
import dev.dunlin.base.secrets.TlsMaterial;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The passwords and certificates for a cluster, as their files have them now.
///
/// Thread: any. The caller reads the files, at most once a second.
public final class Credentials {
    private static final Duration READ_PERIOD = Duration.ofSeconds(1);

    private final Renewal<Passwords> passwords;
    private final @Nullable Renewal<TlsMaterial> certificates;
    private @Nullable SSLContext tls;
    private long readNs = System.nanoTime();

    /// Throws if the files cannot be used now.
    Credentials(NodeLogin login) throws IOException {
        passwords = new Renewal<>("passwords", login::passwords, login.passwords());
        TlsFiles files = login.tls();
        certificates =
                files == null ? null : new Renewal<>("certificates", files::load, files.load());
        tls = certificates == null ? null : certificates.current().context();
    }

    synchronized List<String> passwords() {
        renew();
        return passwords.current().all();
    }

    synchronized @Nullable SSLContext tls() {
        renew();
        return tls;
    }

    /// {@return why a file cannot be used, so that its earlier content stays in use}
    public synchronized Optional<String> problem() {
        renew();
        return passwords
                .problem()
                .or(() -> Optional.ofNullable(certificates).flatMap(Renewal::problem));
    }

    /// {@return when the client certificate in use expires, if there is one}
    public synchronized Optional<Instant> expiry() {
        return Stream.ofNullable(certificates)
                .flatMap(renewal -> renewal.current().chain().stream())
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder());
    }

    private void renew() {
        if (System.nanoTime() - readNs < READ_PERIOD.toNanos()) {
            return;
        }
        var _ = passwords.check();
        if (certificates != null) {
            certificates.check().ifPresent(renewed -> tls = renewed.context());
        }
        readNs = System.nanoTime();
    }
}
