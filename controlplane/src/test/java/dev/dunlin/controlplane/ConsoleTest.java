// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.secrets.TlsFiles;
import dev.dunlin.controlplane.v1.ClusterServiceGrpc;
import dev.dunlin.controlplane.v1.ConfigurationServiceGrpc;
import dev.dunlin.controlplane.v1.DurabilityServiceGrpc;
import dev.dunlin.controlplane.v1.FailoverServiceGrpc;
import dev.dunlin.controlplane.v1.MaintenanceServiceGrpc;
import dev.dunlin.controlplane.v1.NodeServiceGrpc;
import dev.dunlin.controlplane.v1.PlanServiceGrpc;
import dev.dunlin.controlplane.v1.WorkflowServiceGrpc;
import dev.dunlin.testkit.Authority;
import dev.dunlin.testkit.Words;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The console's port over a real loopback socket, without any node.
class ConsoleTest {
    private static final String VIEWER = "viewer-token-0123456789";
    private static final String AS_VIEWER = "Authorization: Bearer " + VIEWER;
    private static final String JSON = "Content-Type: application/json";
    private static final String LIST = "POST /api/v1/WorkflowService/List";
    private static final String LOCAL = "Host: localhost:1";

    @TempDir Path temp;

    @SuppressWarnings("NullAway.Init") // Each test starts it with its own options.
    @AutoClose
    private ControlPlane controlPlane;

    private SocketFactory sockets = SocketFactory.getDefault();

    private void start(Object... options) throws IOException {
        String[] args =
                Words.of(
                        "--listen 127.0.0.1:0 --console-listen 127.0.0.1:0 --data-dir {} {}",
                        temp.resolve("data"),
                        options);
        controlPlane = ControlPlane.listen(Options.parse(Map.of(), args), Optional.empty());
    }

    private void startWithViewer() throws IOException {
        start("--token-file", Files.writeString(temp.resolve("tokens"), "viewer vera " + VIEWER));
    }

    private Socket open(String line, String body, String... headers) throws IOException {
        Socket socket =
                sockets.createSocket(InetAddress.getLoopbackAddress(), controlPlane.consolePort());
        socket.setSoTimeout(60_000);
        String head =
                "%s HTTP/1.1\r\nConnection: close\r\nContent-Length: %d\r\n%s\r\n\r\n"
                        .formatted(line, body.length(), String.join("\r\n", headers));
        socket.getOutputStream().write((head + body).getBytes(UTF_8));
        return socket;
    }

    private String send(String line, String body, String... headers) throws IOException {
        try (Socket socket = open(line, body, headers)) {
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void givenNoTokens_whenAnotherSiteCalls_thenItIsRefused() throws IOException {
        start("--console-hosts", "db.example.com");

        assertThat(send(LIST, "", LOCAL, JSON))
                .startsWith("HTTP/1.1 200")
                .contains("{\"workflows\":[]}");
        assertThat(send(LIST, "", LOCAL, JSON, "Origin: http://localhost:1"))
                .startsWith("HTTP/1.1 200");
        assertThat(send(LIST, "", "Host: [::1]:1", JSON)).startsWith("HTTP/1.1 200");
        assertThat(send(LIST, "", "Host: db.example.com", JSON, "Origin: https://db.example.com"))
                .startsWith("HTTP/1.1 200");
        for (String foreign :
                List.of(
                        "Origin: http://other.example",
                        "Origin: http://localhost:2",
                        "Origin: null",
                        "Sec-Fetch-Site: same-site")) {
            assertThat(send(LIST, "", LOCAL, JSON, foreign))
                    .startsWith("HTTP/1.1 403")
                    .contains("CROSS_ORIGIN")
                    .doesNotContain("access-control");
        }
        for (String rebound :
                List.of("other.example", "localhost.other.example", "127.0.0.1.other.example")) {
            assertThat(send(LIST, "", "Host: " + rebound, JSON, "Origin: http://" + rebound))
                    .startsWith("HTTP/1.1 403")
                    .contains("UNKNOWN_HOST");
        }
        assertThat(send(LIST, "{}", LOCAL, "Content-Type: text/plain")).startsWith("HTTP/1.1 415");
        assertThat(send("GET /api/v1/WorkflowService/List", "", LOCAL, JSON))
                .startsWith("HTTP/1.1 405")
                .contains("allow: POST");
    }

    @Test
    void givenAControlPlaneOnAServer_whenASessionIsRead_thenItSaysHowClusterctlReachesIt()
            throws IOException {
        String session = "POST /api/v1/ConsoleService/GetSession";
        start();
        assertThat(send(session, "", LOCAL, JSON))
                .contains("\"localDirectory\":\"\",\"server\":\"127.0.0.1:" + controlPlane.port());
        controlPlane.close();

        start("--console-server", "127.0.0.2:7443");

        assertThat(send(session, "", LOCAL, JSON)).contains("\"server\":\"127.0.0.2:7443\"");
    }

    @Test
    void givenAnHttp10Client_whenItCalls_thenTheAnswerHasNoChunks() throws IOException {
        start();

        try (Socket socket =
                sockets.createSocket(
                        InetAddress.getLoopbackAddress(), controlPlane.consolePort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write(
                            (LIST + " HTTP/1.0\r\n" + LOCAL + "\r\n" + JSON + "\r\n\r\n")
                                    .getBytes(UTF_8));

            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .doesNotContain("chunked")
                    .contains("\r\n\r\n{\"workflows\":[]}");
        }
    }

    @Test
    void givenBadInput_whenSent_thenTheStatusSaysWhatIsWrong() throws IOException {
        start();

        assertThat(send("GET /", "", LOCAL))
                .startsWith("HTTP/1.1 200")
                .contains("content-security-policy: default-src 'none'");
        assertThat(send("GET /../controlplane-logback.xml", "", LOCAL)).startsWith("HTTP/1.1 404");
        assertThat(send("POST /api/v1/No/Method", "", LOCAL, JSON)).startsWith("HTTP/1.1 404");
        assertThat(send(LIST, "{\"unknown\":1}", LOCAL, JSON)).startsWith("HTTP/1.1 400");
        assertThat(send(LIST, "{", LOCAL, JSON)).startsWith("HTTP/1.1 400");
        assertThat(send("POST /api/v1/ClusterService/GetStatus", "", LOCAL, JSON))
                .startsWith("HTTP/1.1 409")
                .contains("\"nextCommand\":\"clusterctl up\"");
    }

    @Test
    void givenAViewer_whenItCallsWhatChangesSomething_thenEachCallIsDenied() throws IOException {
        startWithViewer();

        assertThat(send(LIST, "", LOCAL, JSON)).startsWith("HTTP/1.1 401");
        assertThat(send(LIST, "", LOCAL, JSON, AS_VIEWER)).startsWith("HTTP/1.1 200");
        var changing =
                Stream.of(
                                ClusterServiceGrpc.getServiceDescriptor(),
                                ConfigurationServiceGrpc.getServiceDescriptor(),
                                DurabilityServiceGrpc.getServiceDescriptor(),
                                FailoverServiceGrpc.getServiceDescriptor(),
                                MaintenanceServiceGrpc.getServiceDescriptor(),
                                NodeServiceGrpc.getServiceDescriptor(),
                                PlanServiceGrpc.getServiceDescriptor(),
                                WorkflowServiceGrpc.getServiceDescriptor())
                        .flatMap(service -> service.getMethods().stream())
                        .map(method ->
                                method.getFullMethodName().replace("dunlin.controlplane.v1.", ""))
                        .filter(name -> !name.matches(".*/(Get|List|Watch).*"))
                        .toList();
        assertThat(changing).hasSizeGreaterThan(20);
        for (String name : changing) {
            assertThat(send("POST /api/v1/" + name, "{}", LOCAL, JSON, AS_VIEWER))
                    .as(name)
                    .startsWith("HTTP/1.1 403")
                    .contains("vera has the role viewer");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a mistake\n", "a lone CR\r"})
    void givenAStream_whenItsTokenIsRemoved_thenItEnds(String otherLine) throws IOException {
        startWithViewer();

        try (Socket socket =
                open("POST /api/v1/ConsoleService/Watch", "", LOCAL, JSON, AS_VIEWER)) {
            var reader = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            assertThat(reader.readLine()).startsWith("HTTP/1.1 200");
            Files.writeString(
                    temp.resolve("tokens"), otherLine + "viewer other another-token-0123456789");

            assertThat(reader.lines().limit(200).collect(Collectors.joining()))
                    .contains("{\"result\":", "{\"error\":{\"code\":\"UNAUTHENTICATED\"");
        }
    }

    @Test
    void givenAStreamWithoutAMessage_whenItStaysQuiet_thenItsReaderLearnsThatItIsAlive()
            throws IOException {
        start();

        try (Socket socket = open("POST /api/v1/EventService/Watch", "", LOCAL, JSON)) {
            var reader = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            assertThat(reader.readLine()).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void givenAClientCa_whenACallerHasNoCertificate_thenItIsRefused() throws IOException {
        var issued = new Authority(Files.createDirectory(temp.resolve("ca"))).issue("console");
        start(
                "--tls-cert",
                issued.certificate(),
                "--tls-key",
                issued.key(),
                "--tls-client-ca",
                issued.ca());

        sockets =
                new TlsFiles(issued.certificate(), issued.key(), "", issued.ca(), null)
                        .load()
                        .context()
                        .getSocketFactory();
        assertThat(send(LIST, "", LOCAL, JSON)).startsWith("HTTP/1.1 200");
        assertThat(send(LIST, "", LOCAL, JSON, "Origin: http://localhost:1"))
                .startsWith("HTTP/1.1 403");
        sockets =
                new TlsFiles(null, null, "", issued.ca(), null).load().context().getSocketFactory();
        assertThatThrownBy(() -> send(LIST, "", LOCAL, JSON)).isInstanceOf(IOException.class);
    }
}
