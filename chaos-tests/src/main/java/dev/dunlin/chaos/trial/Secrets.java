// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.dunlin.chaos.kubernetes.Namespace;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The Secret of a cluster with TLS, users and a password: what it is installed with, and what will replace that.
record Secrets(Namespace namespace, LoginFiles login, Credentials old, Credentials fresh) {
    private static final String NAME = "trial";

    /// The values that make the chart use it.
    static final Map<String, String> VALUES =
            Map.of(
                    "auth.existingSecret",
                    NAME,
                    "auth.usersSecret",
                    NAME,
                    "tls.enabled",
                    "true",
                    "tls.existingSecret",
                    NAME,
                    "tls.clientCertificates",
                    "optional",
                    "controlPlane.tokensSecret",
                    NAME);

    /// Creates the Secret and gives the clients their part of it. They trust both authorities from the start.
    static Secrets create(Namespace namespace, LoginFiles login) {
        Credentials old = Credentials.create(login.folder(), "old", namespace.name());
        Credentials fresh = Credentials.create(login.folder(), "new", namespace.name());
        var secrets = new Secrets(namespace, login, old, fresh);
        secrets.publish(List.of(old));
        secrets.handToClients(old);
        login.write("ca.crt", LoginFiles.read(old.ca()) + LoginFiles.read(fresh.ca()));
        return secrets;
    }

    /// Writes the Secret so that the pods accept all of `valid`, and use the first.
    void publish(List<Credentials> valid) {
        ObjectNode secret =
                JsonNodeFactory.instance.objectNode().put("apiVersion", "v1").put("kind", "Secret");
        secret.putObject("metadata").put("name", NAME);
        secret.putObject("stringData")
                .put("password", each(valid, one -> one.password() + "\n"))
                .put("bus-secret", each(valid, one -> one.busSecret() + "\n"))
                .put(
                        "users.acl",
                        "user app on ~redis-py:* +@string +@connection +cluster|slots"
                                + each(valid, one -> " >" + one.appPassword()))
                .put("tokens", each(valid, one -> "viewer trial " + one.token() + "\n"))
                .put("ca.crt", each(valid, one -> LoginFiles.read(one.ca())))
                .put("tls.crt", LoginFiles.read(valid.getFirst().certificate()))
                .put("tls.key", LoginFiles.read(valid.getFirst().key()));
        namespace.kubectl("apply", "-f", login.write("secret.json", secret.toString()).toString());
    }

    void handToClients(Credentials credentials) {
        login.write("password", credentials.password());
        login.write("app-password", credentials.appPassword());
    }

    private static String each(List<Credentials> all, Function<Credentials, String> text) {
        return all.stream().map(text).collect(Collectors.joining());
    }
}
