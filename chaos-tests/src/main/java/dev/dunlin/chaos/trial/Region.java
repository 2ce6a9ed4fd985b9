// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.dunlin.chaos.cluster.Shell;
import dev.dunlin.chaos.kubernetes.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// One of the two releases of [RegionSteps], in its own namespace. Clients and the other release use its NodePorts.
///
/// @param address of a machine
/// @param first whether it is the region that is active at first
record Region(
        TrialSettings settings,
        Namespace namespace,
        LoginFiles login,
        String address,
        boolean first) {
    static final String RELEASE = "cache";

    /// It survives the loss of the release, as a bucket would.
    private static final String STORE =
            """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: store}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """;

    private static final String CLUSTERCTL =
            "/opt/java/bin/java @/opt/dunlin/java.options -Xmx64m -XX:+UseSerialGC dev.dunlin.cli.ClusterCtl ";

    private static final int ACTIVE_PORT_OFFSET = 8;
    private static final int SEED_PORT_OFFSET = 9;

    private static int portBase(boolean first) {
        return first ? 31_000 : 31_500;
    }

    String name() {
        return namespace.name();
    }

    void prepare() {
        namespace.kubectl(
                "label", "namespace", name(), "pod-security.kubernetes.io/enforce=restricted");
        apply(STORE);
    }

    /// Gives this region a new password and CA, and its partner the same for the link.
    void issueCredentials(Region partner) {
        var issued = Credentials.create(login.folder(), "own", name(), "IP:" + address);
        login.write("password", issued.password());
        apply(secret("own", issued));
        partner.apply(secret("link", issued));
    }

    private static String secret(String name, Credentials issued) {
        ObjectNode secret =
                JsonNodeFactory.instance.objectNode().put("apiVersion", "v1").put("kind", "Secret");
        secret.putObject("metadata").put("name", name);
        secret.putObject("stringData")
                .put("password", issued.password())
                .put("bus-secret", issued.busSecret())
                .put("ca.crt", LoginFiles.read(issued.ca()))
                .put("tls.crt", LoginFiles.read(issued.certificate()))
                .put("tls.key", LoginFiles.read(issued.key()));
        return secret.toString();
    }

    private void apply(String manifest) {
        namespace.kubectl("apply", "-f", login.write("manifest", manifest).toString());
    }

    /// Installs the release, always with the same values.
    void install(String... options) {
        List<String> words = new ArrayList<>(List.of(options));
        words.add("--values=" + login.write("values.yaml", values()));
        if (!settings.image().isEmpty()) {
            Trial.imageValues(settings.image())
                    .forEach((name, value) -> words.add("--set-string=" + name + "=" + value));
        }
        words.addAll(settings.helmOptions());
        helm("install", words);
    }

    /// {@return the smallest release with TLS and a partner} `--helm` overrides these values.
    private String values() {
        return """
        cluster: {shards: 1, replicas: 0, acceptNoReplica: true, keepRemovedShards: false}
        resources: {requests: {cpu: 100m, memory: 256Mi}}
        jvmOptions: ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]
        extraEnv: [{name: DUNLIN_WARM_UP_MS, value: "0"}]
        auth: {existingSecret: own}
        tls: {enabled: true, existingSecret: own, clientCertificates: required}
        external: {enabled: true, host: "%1$s", nodePortBase: %2$d}
        activeCheck: {enabled: true}
        backup: {existingClaim: store, resources: {requests: {cpu: 300m}}}
        archive: {enabled: %4$b, scratch: {size: 1Gi}}
        standby:
          from: "%1$s:%3$d"
          active: %4$b
          requireRole: true
          pods: %5$d
          existingSecret: link
          linkArgs:
            - --from-password-file=/etc/link/password
            - --from-tls-ca=/etc/link/ca.crt
            - --from-tls-cert=/etc/link/tls.crt
            - --from-tls-key=/etc/link/tls.key
        """
                .formatted(
                        address,
                        portBase(first),
                        portBase(!first) + SEED_PORT_OFFSET,
                        first,
                        first ? 1 : 2);
    }

    /// Changes values, and waits for all pods and Jobs.
    void set(String values) {
        helm("upgrade", List.of("--reuse-values", "--wait", "--wait-for-jobs", "--set=" + values));
    }

    private void helm(String verb, List<String> options) {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "helm",
                                verb,
                                RELEASE,
                                settings.chart().toString(),
                                "--namespace=" + name()));
        words.add("--timeout=" + settings.deadline().toSeconds() + "s");
        words.addAll(options);
        Shell.run(settings.deadline().plus(Namespace.SHORT), Map.of(), words);
    }

    /// Removes the release with its volumes.
    void destroy() {
        Namespace.run("helm", "uninstall", RELEASE, "--ignore-not-found", "--namespace=" + name());
        Shell.run(
                settings.deadline(),
                Map.of(),
                namespace.command("delete", "pods,pvc", "--now", "-l", namespace.selector("")));
    }

    /// Runs a verb of `clusterctl standby` in the follower's pod, as the manual does.
    Shell.Result standby(String verb) {
        return clusterctl("deploy/cache-dunlin-standby", "standby " + verb + " @/etc/options/all");
    }

    /// {@return the findings of `clusterctl check`, as JSON}
    String findings() {
        return clusterctl("sts/cache-dunlin-control", "check --server 127.0.0.1:7000 -o json")
                .output();
    }

    private Shell.Result clusterctl(String workload, String arguments) {
        List<String> words = new ArrayList<>(namespace.command("exec", workload, "--"));
        words.addAll(List.of((CLUSTERCTL + arguments).split(" ", -1)));
        return Shell.attempt(settings.deadline(), Map.of(), words);
    }

    /// {@return the lines of the replies that a client outside gets, or its errors}
    List<String> send(List<String> commands) {
        List<String> words = new ArrayList<>(List.of("timeout", "20", "redis-cli", "-c", "--tls"));
        words.addAll(
                List.of("-h", address, "-p", Integer.toString(portBase(first) + SEED_PORT_OFFSET)));
        words.addAll(List.of("--no-auth-warning", "--pass", login.password().orElseThrow()));
        Map.of("--cacert", "own-ca.crt", "--cert", "own.crt", "--key", "own.key")
                .forEach((option, file) ->
                        words.addAll(List.of(option, login.folder().resolve(file).toString())));
        return Shell.attempt(String.join("\n", commands) + "\n", words.toArray(String[]::new))
                .output()
                .lines()
                .filter(line -> !line.startsWith("-> Redirected"))
                .toList();
    }

    /// {@return the HTTP status that a check from outside gets; 0 without an answer}
    int status(String path) {
        String url =
                "http://%s:%d%s".formatted(address, portBase(first) + ACTIVE_PORT_OFFSET, path);
        String code =
                Shell.attempt(
                                "",
                                "curl",
                                "-sm5",
                                "--noproxy",
                                "*",
                                "-o/dev/null",
                                "-w%{http_code}",
                                url)
                        .output();
        return code.matches("\\d{3}") ? Integer.parseInt(code) : 0;
    }

    /// {@return a page of a pod's HTTP port; empty unless its status is 200}
    String page(JsonNode pod, String path) {
        String url =
                "/api/v1/namespaces/%s/pods/%s:8080/proxy%s"
                        .formatted(name(), pod.at("/metadata/name").asText(), path);
        return namespace.tryKubectl("get", "--raw", url).orElse("");
    }

    List<JsonNode> pods(String component) {
        List<JsonNode> pods = new ArrayList<>();
        Namespace.json(
                        namespace.kubectl(
                                "get", "pods", "-o", "json", "-l", namespace.selector(component)))
                .path("items")
                .forEach(pods::add);
        return pods;
    }

    String log(String component) {
        return namespace.kubectl("logs", "--tail=20", "-l", namespace.selector(component)).strip();
    }
}
