// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import dev.dunlin.chaos.cluster.Shell;
import dev.dunlin.chaos.kubernetes.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Asks a node over a new TLS connection, with redis-cli.
///
/// @param prefix command that runs a program inside the cluster's network
record RedisCli(List<String> prefix, String namespace, LoginFiles login) {
    /// Asks with the password that the clients have now.
    ///
    /// @return the reply; empty for an error, or when the node does not answer
    Optional<String> ask(String pod, String... command) {
        return ask(pod, login.password().orElseThrow(), List.of(), command);
    }

    /// @param options further options of redis-cli, which override the usual ones
    Optional<String> ask(String pod, String password, List<String> options, String... command) {
        List<String> words = new ArrayList<>(prefix);
        words.addAll(List.of("timeout", "10", "redis-cli", "-e", "--tls"));
        words.addAll(List.of("--cacert", login.folder().resolve("ca.crt").toString()));
        words.addAll(List.of("-h", pod + "." + namespace + ".svc.cluster.local"));
        words.addAll(options);
        words.addAll(List.of(command));
        var result = Shell.attempt(Namespace.SHORT, Map.of("REDISCLI_AUTH", password), words);
        return Optional.of(result.output().strip()).filter(_ -> result.succeeded());
    }
}
