// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import dev.dunlin.chaos.cluster.Shell;
import dev.dunlin.chaos.kubernetes.Namespace;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// One generation of everything that can be renewed.
///
/// @param password of the user `default`
/// @param appPassword of the user `app`
record Credentials(
        Path ca,
        Path certificate,
        Path key,
        String password,
        String appPassword,
        String busSecret,
        String token) {
    private static final String NEW_KEY =
            "openssl req -x509 -days 2 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256";

    /// Makes a new authority, a certificate for the Services of `namespace`, and random secrets.
    ///
    /// @param name how the names of its files in `folder` begin
    /// @param furtherNames of the certificate, such as `IP:10.0.0.1`
    static Credentials create(Path folder, String name, String namespace, String... furtherNames) {
        List<String> names = new ArrayList<>(List.of(furtherNames));
        names.add("DNS:*." + namespace + ".svc.cluster.local");
        Path ca = folder.resolve(name + "-ca.crt");
        Path caKey = folder.resolve(name + "-ca.key");
        Path certificate = folder.resolve(name + ".crt");
        Path key = folder.resolve(name + ".key");
        issue(name + "-authority", ca, caKey);
        issue(
                name,
                certificate,
                key,
                "-CA",
                ca.toString(),
                "-CAkey",
                caKey.toString(),
                "-addext",
                "basicConstraints=CA:FALSE",
                "-addext",
                "subjectAltName=" + String.join(",", names));
        return new Credentials(ca, certificate, key, random(), random(), random(), random());
    }

    private static void issue(String name, Path certificate, Path key, String... options) {
        List<String> words = new ArrayList<>(List.of(NEW_KEY.split(" ", -1)));
        words.addAll(
                List.of(
                        "-subj",
                        "/CN=" + name,
                        "-out",
                        certificate.toString(),
                        "-keyout",
                        key.toString()));
        // Python refuses an authority that does not state this usage.
        words.addAll(
                options.length == 0
                        ? List.of("-addext", "keyUsage=keyCertSign")
                        : List.of(options));
        Shell.run(Namespace.SHORT, Map.of(), words);
    }

    private static String random() {
        return UUID.randomUUID().toString();
    }

    List<String> secrets() {
        return List.of(password, appPassword, busSecret, token);
    }

    /// {@return the options with which redis-cli shows this certificate}
    List<String> shown() {
        return List.of("--cert", certificate.toString(), "--key", key.toString());
    }
}
