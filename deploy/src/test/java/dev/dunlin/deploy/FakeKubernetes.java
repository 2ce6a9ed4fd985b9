// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/// The part of the Kubernetes API that is needed to look up objects: the known kinds, and the objects that a test provides.
final class FakeKubernetes implements AutoCloseable {
    /// In the place of an object or a list: its path is not found.
    static final String ABSENT = "";

    private static final Map<String, String> KINDS =
            Map.of(
                    "/apis/apps/v1", kinds("apps/v1", "StatefulSet"),
                    "/api/v1",
                            kinds(
                                    "v1",
                                    "PersistentVolumeClaim",
                                    "ConfigMap",
                                    "Secret",
                                    "Pod",
                                    "Service"));

    private final HttpServer server;
    private final Map<String, String> objects;

    /// @param objects JSON by path, such as `/apis/apps/v1/namespaces/shop/statefulsets/a`
    FakeKubernetes(Map<String, String> objects) throws IOException {
        this.objects = objects;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    /// {@return a kubeconfig for this server}
    String config() {
        return """
        apiVersion: v1
        kind: Config
        clusters: [{name: fake, cluster: {server: "http://127.0.0.1:%d"}}]
        contexts: [{name: fake, context: {cluster: fake, user: nobody, namespace: shop}}]
        users: [{name: nobody, user: {}}]
        current-context: fake
        """
                .formatted(server.getAddress().getPort());
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String found = KINDS.getOrDefault(path, objects.get(path));
        if (found == null && path.matches(".*/(persistentvolumeclaims|configmaps|pods)")) {
            found = "{\"kind\":\"List\",\"apiVersion\":\"v1\",\"metadata\":{},\"items\":[]}";
        }
        found = ABSENT.equals(found) ? null : found;
        String missing =
                "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"status\":\"Failure\",\"reason\":\"NotFound\",\"code\":404}";
        byte[] body = (found == null ? missing : found).getBytes(UTF_8);
        exchange.getResponseHeaders().add("Content-Type", "application/json");
        exchange.sendResponseHeaders(found == null ? 404 : 200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static String kinds(String version, String... kinds) {
        var resources = new StringJoiner(",");
        for (String kind : kinds) {
            resources.add(
                    """
                    {"name":"%ss","singularName":"","namespaced":true,"kind":"%s","verbs":["get","list"]}
                    """
                            .formatted(kind.toLowerCase(Locale.ROOT), kind));
        }
        return """
        {"kind":"APIResourceList","apiVersion":"v1","groupVersion":"%s","resources":[%s]}
        """
                .formatted(version, resources);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
