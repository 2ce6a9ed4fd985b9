// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import dev.dunlin.base.secrets.TlsFiles;
import dev.dunlin.base.secrets.TlsMaterial;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The directives from which [TlsContexts] are made, in a form that another thread may read.
///
/// @param server the files for connections that the node accepts
/// @param client the files for those that it opens
/// @param suites of both protocols, the preferred one first
/// @param sessionsMax how many sessions are kept to be resumed; 0 for none
/// @param inMemory replaces the files
record TlsOptions(
        TlsFiles server,
        TlsFiles client,
        List<String> protocols,
        List<String> suites,
        boolean ownOrder,
        int sessionsMax,
        int sessionSeconds,
        @Nullable TlsMaterial inMemory) {
    /// What `tls-session-cache-size 0` stands for: in Redis it means no limit.
    private static final int SESSIONS_MAX = 100_000;

    private static boolean betweenNodes(Settings settings) {
        return settings.get(NetworkDirectives.TLS_REPLICATION)
                || settings.get(NetworkDirectives.TLS_CLUSTER);
    }

    /// Reads the directives. Throws [IllegalArgumentException] if one is missing or wrong.
    static TlsOptions read(Settings settings) {
        TlsFiles server =
                files(
                        settings,
                        NetworkDirectives.TLS_CERT_FILE,
                        NetworkDirectives.TLS_KEY_FILE,
                        NetworkDirectives.TLS_KEY_FILE_PASS);
        boolean checksPeers =
                betweenNodes(settings)
                        || !settings.get(NetworkDirectives.TLS_AUTH_CLIENTS).equals("no");
        if (checksPeers && server.caFile() == null && server.caDirectory() == null) {
            throw new IllegalArgumentException(
                    "tls-cluster, tls-replication and tls-auth-clients need tls-ca-cert-file or tls-ca-cert-dir");
        }
        TlsFiles client =
                settings.get(NetworkDirectives.TLS_CLIENT_CERT_FILE).isEmpty()
                        ? server
                        : files(
                                settings,
                                NetworkDirectives.TLS_CLIENT_CERT_FILE,
                                NetworkDirectives.TLS_CLIENT_KEY_FILE,
                                NetworkDirectives.TLS_CLIENT_KEY_FILE_PASS);
        List<String> protocols =
                CipherRules.protocols(settings.get(NetworkDirectives.TLS_PROTOCOLS));
        List<String> suites =
                new ArrayList<>(
                        CipherRules.suites13(settings.get(NetworkDirectives.TLS_CIPHERSUITES)));
        suites.addAll(
                CipherRules.suites12(
                        protocols.contains(CipherRules.TLS_12)
                                ? settings.get(NetworkDirectives.TLS_CIPHERS)
                                : ""));
        int wanted = settings.get(NetworkDirectives.TLS_SESSION_CACHE_SIZE);
        int sessions = wanted == 0 ? SESSIONS_MAX : wanted;
        return new TlsOptions(
                server,
                client,
                protocols,
                List.copyOf(suites),
                settings.get(NetworkDirectives.TLS_PREFER_SERVER_CIPHERS),
                settings.get(NetworkDirectives.TLS_SESSION_CACHING) ? sessions : 0,
                settings.get(NetworkDirectives.TLS_SESSION_CACHE_TIMEOUT),
                settings.certificate());
    }

    private static TlsFiles files(
            Settings settings,
            Setting<String> certificate,
            Setting<String> key,
            Setting<String> passphrase) {
        if (settings.certificate() != null) {
            return new TlsFiles(null, null, "", null, null);
        }
        if (settings.get(certificate).isEmpty() || settings.get(key).isEmpty()) {
            throw new IllegalArgumentException("TLS needs both " + certificate + " and " + key);
        }
        return new TlsFiles(
                NetworkDirectives.path(settings, certificate),
                NetworkDirectives.path(settings, key),
                settings.get(passphrase),
                NetworkDirectives.path(settings, NetworkDirectives.TLS_CA_CERT_FILE),
                NetworkDirectives.path(settings, NetworkDirectives.TLS_CA_CERT_DIR));
    }
}
