// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The checkers and the proxy of `chaos year` get planted faults.
class YearCheckersTest {
    /// The follower makes no progress from second 100 to this one.
    private static StopRules stoppedUntil(long second) {
        var rules = new StopRules();
        LongStream.range(0, 400)
                .forEach(now ->
                        rules.sample(now * 1000, (now > 100 && now <= second ? 100 : now) * 1000));
        return rules;
    }

    @Test
    void givenStops_whenSampled_thenOnlyThoseOfMoreThanAMinuteCount() {
        assertThat(stoppedUntil(160).stops()).isEmpty();
        assertThat(stoppedUntil(161).stops()).containsExactly(new StopRules.Stop(100_000, 161_000));
    }

    @ParameterizedTest
    @CsvSource({
        "165, 170, true, REPORTED",
        "150, 155, true, REPORTED",
        "165, 170, false, MISSED",
        "155, 165, false, UNCHECKED",
        "195, 205, false, UNCHECKED",
        "50, 55, true, UNCHECKED",
        "210, 215, true, UNCHECKED"
    })
    void givenAStop_whenCheckRuns_thenOnlyAFindingDuringTheStopReportsIt(
            long began, long ended, boolean reported, StopRules.Judgement expected) {
        StopRules rules = stoppedUntil(200);

        rules.add(new StopRules.Check(began * 1000, ended * 1000, reported));

        assertThat(rules.judge(rules.stops().getFirst())).isEqualTo(expected);
    }

    @Test
    void givenAFinding_whenItVanishesDuringTheStop_thenTheStopIsMissed() {
        StopRules rules = stoppedUntil(200);

        rules.add(new StopRules.Check(165_000, 170_000, true));
        rules.add(new StopRules.Check(185_000, 190_000, false));

        assertThat(rules.judge(rules.stops().getFirst())).isEqualTo(StopRules.Judgement.MISSED);
    }

    @Test
    void givenAReportedStop_whenAnotherFollowsAtOnce_thenThatNeedsItsOwnFinding() {
        StopRules rules = stoppedUntil(200);
        rules.add(new StopRules.Check(165_000, 170_000, true));

        rules.sample(270_000, 200_100);

        assertThat(rules.stops())
                .map(rules::judge)
                .containsExactly(StopRules.Judgement.REPORTED, StopRules.Judgement.UNCHECKED);
    }

    @Test
    void givenAnArchiverThatStoresNoLaterTime_whenWatched_thenThatIsNoProgress()
            throws IOException {
        var object = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(object)) {
            out.write("{\"format\":1,\"untilMs\":7}".getBytes(UTF_8));
        }
        var stored = new StoredObjects();

        stored.add("/safe/log/0/1.gz", object.toByteArray());
        stored.add("/safe/log/0/2.gz", object.toByteArray());

        assertThat(stored.log())
                .containsExactly(new StoredObjects.LogObject("/safe/log/0/1.gz", 7));
    }

    @Test
    void givenAListWithAGap_whenTimesAreDrawn_thenEachOfferedOneComesAndNoOther() {
        var offered =
                OfferedTimes.parse(
                        """
                        {"restorable": [{"from": "1970-01-01T00:00:01Z", "to": "1970-01-01T00:00:01.001Z"},
                                        {"from": "1970-01-01T00:00:03Z", "to": "1970-01-01T00:00:03Z"}]}
                        """);
        var random = new SplittableRandom(1);

        assertThat(LongStream.generate(() -> offered.draw(random)).limit(100))
                .containsOnly(1000L, 1001L, 3000L);
        assertThat(offered.contains(1002)).isFalse();
        assertThat(offered.reaches(3000)).isTrue();
        assertThat(offered.reaches(3001)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "PASS, 1, HTTP/1.1 200.*done",
        "FAIL, 0, HTTP/1.1 503.*",
        "DROP_REPLY, 1, ''",
        "CUT_REPLY, 1, HTTP/1.1 200(?!.*done).*"
    })
    void givenAFaultOfTheProxy_whenAnObjectIsPut_thenOnlyAFailureKeepsItFromTheServer(
            StoreProxy.Treatment treatment, int objects, String reply) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        HttpServer server =
                HttpServer.create(
                        new InetSocketAddress(loopback, 0),
                        0,
                        "/",
                        exchange -> {
                            try (exchange) {
                                byte[] body = exchange.getRequestBody().readAllBytes();
                                exchange.sendResponseHeaders(200, body.length);
                                exchange.getResponseBody().write(body);
                            }
                        });
        server.start();
        List<String> stored = new CopyOnWriteArrayList<>();
        try (var proxy =
                        new StoreProxy(
                                server.getAddress().getPort(),
                                () -> treatment,
                                (path, _) -> stored.add(path));
                var client = new Socket(loopback, proxy.port())) {
            client.getOutputStream()
                    .write(
                            "PUT /a HTTP/1.1\r\nHost: s3\r\nContent-Length: 4\r\n\r\ndone"
                                    .getBytes(UTF_8));

            assertThat(new String(client.getInputStream().readAllBytes(), UTF_8))
                    .matches("(?s)" + reply);
            assertThat(stored).hasSize(objects);
        } finally {
            server.stop(0);
        }
    }
}
