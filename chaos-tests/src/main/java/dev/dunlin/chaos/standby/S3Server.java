// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.Shell;
import dev.dunlin.chaos.cluster.Target;
import dev.dunlin.chaos.cluster.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/// SeaweedFS on loopback, with one bucket. It checks signatures.
///
/// Thread: one owner.
public final class S3Server implements AutoCloseable {
    static final String BUCKET = "safe";

    private static final String EMPTY_SHA256 =
            "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

    private record Key(String id, String secret) {
        static Key random() {
            return new Key(UUID.randomUUID().toString(), UUID.randomUUID().toString());
        }
    }

    private final Path dir;
    private final Path program;

    /// Of S3, and of its master, volume server and filer.
    private final List<Integer> ports = Loopback.freePorts(4);

    private final int port = ports.getFirst();
    private final Tool process;
    private Key key = Key.random();

    /// {@return the program that `bin/dev setup` has installed}
    public static Path program() {
        String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        Path base =
                cache.isEmpty()
                        ? Path.of(System.getenv().getOrDefault("HOME", "/nonexistent"), ".cache")
                        : Path.of(cache);
        Path program = base.resolve("dunlin/tools/seaweedfs-4.18/bin/weed");
        if (!Files.isExecutable(program)) {
            throw new HarnessException(program + " is missing; run bin/dev setup");
        }
        return program;
    }

    /// Starts the server, which ends with the target at the latest.
    S3Server(Path program, Target target, Path log) {
        dir = target.scratchDir().resolve("s3");
        try {
            Files.createDirectories(dir);
        } catch (IOException e) {
            throw new HarnessException("cannot create " + dir, e);
        }
        this.program = program;
        // Without any user, the server would accept every request.
        writeUser(Key.random());
        process =
                target.startTool(
                        log,
                        List.of(
                                "env",
                                "-C",
                                dir.toString(),
                                program.toString(),
                                "-logtostderr",
                                "server",
                                "-dir=" + dir,
                                "-ip=127.0.0.1",
                                "-ip.bind=127.0.0.1",
                                "-master.peers=none",
                                "-master.telemetry=false",
                                "-master.volumeSizeLimitMB=64",
                                "-volume.max=32",
                                "-volume.minFreeSpace=0",
                                "-s3",
                                "-s3.config=" + dir.resolve("users.json"),
                                "-s3.port.iceberg=0",
                                "-s3.port=" + port,
                                "-master.port=" + ports.get(1),
                                "-volume.port=" + ports.get(2),
                                "-filer.port=" + ports.get(3)));
        await("start", () -> Loopback.request(port, "/status").status() == 200);
        addKey();
        await("create a bucket", () -> Set.of(200, 409).contains(status(key, "PUT", "/" + BUCKET)));
    }

    int port() {
        return port;
    }

    /// {@return the arguments for `env` with which clusterctl uses this store, and none of the user's}
    ///
    /// @param proxyPort where it connects
    List<String> variables(int proxyPort) {
        List<String> words = new ArrayList<>();
        System.getenv().keySet().stream()
                .filter(name -> name.matches("(?i)AWS_.*|DUNLIN_S3_.*|https?_proxy"))
                .forEach(name -> words.addAll(List.of("-u", name)));
        words.add("AWS_ENDPOINT_URL=http://127.0.0.1:" + proxyPort);
        words.add("AWS_REGION=us-east-1");
        words.add("AWS_EC2_METADATA_DISABLED=true");
        words.add("AWS_CONFIG_FILE=" + dir.resolve("no-config"));
        words.add("AWS_SHARED_CREDENTIALS_FILE=" + dir.resolve("credentials"));
        return words;
    }

    /// Adds a key, and gives it to the clients. Returns when the old key is refused.
    void renewCredentials() {
        Key old = key;
        key = Key.random();
        addKey();
        configure("-user " + old.id() + " -delete");
        await("refuse the old key", () -> status(old, "GET", "/" + BUCKET) == 403);
    }

    private void addKey() {
        configure(
                "-user %s -access_key %s -secret_key %s -actions Admin"
                        .formatted(key.id(), key.id(), key.secret()));
        await("accept a new key", () -> status(key, "GET", "/") == 200);
        writeCredentials();
    }

    /// A running server does not change the users of its file.
    private void configure(String options) {
        Shell.runWithInput(
                "s3.configure " + options + " -apply\n",
                "env",
                "TMPDIR=" + dir,
                program.toString(),
                "shell",
                "-master=127.0.0.1:" + ports.get(1),
                "-filer=127.0.0.1:" + ports.get(3));
    }

    /// @param path begins with a slash and the bucket
    boolean has(String path) {
        int status = status(key, "GET", path);
        if (status != 200 && status != 404) {
            throw new HarnessException("the S3 server answers " + status + " for " + path);
        }
        return status == 200;
    }

    void delete(String path) {
        if (!has(path) || status(key, "DELETE", path) != 204 || has(path)) {
            throw new HarnessException("cannot delete " + path);
        }
    }

    private int status(Key as, String method, String path) {
        return Loopback.request(
                        port,
                        path,
                        "-X",
                        method,
                        "--aws-sigv4",
                        "aws:amz:us-east-1:s3",
                        "--user",
                        as.id() + ":" + as.secret(),
                        "-H",
                        "x-amz-content-sha256: " + EMPTY_SHA256)
                .status();
    }

    private void await(String what, BooleanSupplier done) {
        if (!Cluster.await(
                        Regions.RECOVERY_TIME_MAX,
                        Duration.ofSeconds(1),
                        () -> !process.isAlive() || done.getAsBoolean())
                || !process.isAlive()) {
            throw new HarnessException("the S3 server does not " + what + "; see s3.log");
        }
    }

    private void writeUser(Key own) {
        SecretFiles.replace(
                dir.resolve("users.json"),
                """
                {"identities": [{"name": "unused", "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
                """
                        .formatted(own.id(), own.secret()));
    }

    private void writeCredentials() {
        SecretFiles.replace(
                dir.resolve("credentials"),
                "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n"
                        .formatted(key.id(), key.secret()));
    }

    @Override
    public void close() {
        process.close();
        // The server has no option for the place of these.
        String own =
                ports.stream()
                        .map(each -> each + "," + (each + Loopback.SECOND_PORT_OFFSET))
                        .collect(Collectors.joining(",", "seaweedfs-*-{", "}.sock"));
        try (var sockets = Files.newDirectoryStream(Path.of("/tmp"), own)) {
            for (Path socket : sockets) {
                Files.deleteIfExists(socket);
            }
        } catch (IOException e) {
            throw new HarnessException("cannot remove the sockets of the S3 server", e);
        }
    }
}
