// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A real S3 server on loopback, with one bucket. It checks signatures.
final class SeaweedFs implements Closeable {
    static final String BUCKET = "safe";

    private static final String KEY = "test-key";
    private static final String SECRET = "test-secret";

    private final Process process;
    private final int port;

    SeaweedFs(Path temp) throws IOException {
        Optional<Path> program = Judge.fromConda("seaweedfs", "4.18", "weed");
        Needs.that(program.isPresent(), "SeaweedFS (bin/dev setup)");
        Path folder = Files.createTempDirectory(temp, "s3");
        Path users =
                Files.writeString(
                        folder.resolve("users.json"),
                        """
                        {"identities": [{"name": "test", "credentials": [{"accessKey": "%s", "secretKey": "%s"}], "actions": ["Admin"]}]}
                        """
                                .formatted(KEY, SECRET));
        // Each server also listens 10000 above its port, like a node.
        List<Integer> ports = Ports.free(4);
        port = ports.getFirst();
        process =
                Programs.start(
                        Programs.builder(
                                        program.orElseThrow(),
                                        "-logtostderr",
                                        "server",
                                        "-dir=" + folder,
                                        "-ip=127.0.0.1",
                                        "-master.peers=none",
                                        "-master.telemetry=false",
                                        "-master.volumeSizeLimitMB=64",
                                        "-volume.max=32",
                                        "-volume.minFreeSpace=0",
                                        "-s3",
                                        "-s3.config=" + users,
                                        "-s3.port.iceberg=0",
                                        "-s3.port=" + port,
                                        "-master.port=" + ports.get(1),
                                        "-volume.port=" + ports.get(2),
                                        "-filer.port=" + ports.get(3))
                                .directory(folder.toFile()),
                        folder.resolve("log"));
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest create =
                    HttpRequest.newBuilder(
                                    URI.create(
                                            "http://127.0.0.1:"
                                                    + ports.get(3)
                                                    + "/buckets/"
                                                    + BUCKET
                                                    + "/"))
                            .POST(HttpRequest.BodyPublishers.noBody())
                            .build();
            Await.until(
                    "the bucket exists",
                    () ->
                            http.send(create, HttpResponse.BodyHandlers.discarding()).statusCode()
                                    == 201);
            HttpRequest status =
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/status"))
                            .build();
            Await.until(
                    "S3 is served",
                    () ->
                            http.send(status, HttpResponse.BodyHandlers.discarding()).statusCode()
                                    == 200);
        } catch (AssertionError e) {
            close();
            throw new AssertionError(Files.readString(folder.resolve("log")), e);
        }
    }

    Map<String, String> variables() {
        return Map.of(
                "AWS_ENDPOINT_URL",
                "http://127.0.0.1:" + port,
                "AWS_REGION",
                "us-east-1",
                "AWS_ACCESS_KEY_ID",
                KEY,
                "AWS_SECRET_ACCESS_KEY",
                SECRET,
                "AWS_EC2_METADATA_DISABLED",
                "true");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
