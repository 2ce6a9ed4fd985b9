// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.names.HostNames;
import dev.dunlin.base.names.JvmNameCache;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Programs;
import io.netty.channel.DefaultEventLoop;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Names are looked up off the loop, a few at a time, and each question has one answer.
class NameLookupsTest {

    private final DefaultEventLoop loop = new DefaultEventLoop();
    private final List<List<String>> answers = Collections.synchronizedList(new ArrayList<>());
    private final AtomicInteger offTheLoop = new AtomicInteger();

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private void ask(NameLookups names, String name) {
        loop.execute(() ->
                names.lookUp(
                        name,
                        ips -> {
                            answers.add(ips);
                            if (!loop.inEventLoop()) {
                                offTheLoop.incrementAndGet();
                            }
                        }));
    }

    @Test
    void givenNames_whenLookedUp_thenTheLoopGetsNumericAddressesOrNone() throws Exception {
        HostNames.Source source =
                name -> {
                    if (name.equals("nobody.example")) {
                        throw new UnknownHostException(name);
                    }
                    return List.of(
                            InetAddress.getByAddress(name, new byte[] {10, 0, 0, 7}),
                            InetAddress.getByName("2001:db8::7"));
                };
        var names = new NameLookups(loop, source, Await.TIMEOUT_MS);
        ask(names, "seven.example");
        Await.until("answered", () -> answers.size() == 1);
        ask(names, "nobody.example");
        Await.until("answered", () -> answers.size() == 2);

        assertThat(answers).containsExactly(List.of("10.0.0.7", "2001:db8::7"), List.of());
        assertThat(offTheLoop).hasValue(0);
    }

    @Test
    void givenResolverThatHangs_whenManyAsk_thenFewThreadsWaitAndEachGetsOneAnswer()
            throws Exception {
        var hangs = new CountDownLatch(1);
        var waiting = new AtomicInteger();
        HostNames.Source source =
                _ -> {
                    waiting.incrementAndGet();
                    try {
                        hangs.await();
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                    }
                    return List.of(InetAddress.getLoopbackAddress());
                };
        var names = new NameLookups(loop, source, 200);
        for (int i = 0; i < 200; i++) {
            ask(names, "node-" + i + ".example");
        }
        Await.until("all are answered", () -> answers.size() == 200);
        assertThat(waiting.get()).isLessThanOrEqualTo(4);

        hangs.countDown();
        ask(names, "again.example");
        Await.until("it goes on", () -> answers.size() == 201);
        assertThat(answers.subList(0, 200)).allMatch(List::isEmpty);
    }

    /// Runs in a separate process with its own /etc/hosts.
    @Test
    void givenNameThatHasMoved_whenAskedAgain_thenTheAnswerIsNew(@TempDir Path directory)
            throws Exception {
        Path hosts = directory.resolve("hosts");
        Files.writeString(hosts, "");

        String withHosts = "mount --bind \"$0\" /etc/hosts && exec \"$@\"";

        String said =
                Programs.run(
                        Needs.namespace("--mount"),
                        List.of("sh", "-c", withHosts, hosts),
                        Programs.JAVA,
                        List.of("-cp", System.getProperty("java.class.path")),
                        Asker.class.getName(),
                        hosts);

        assertThat(said.lines())
                .containsExactly("[node.example/10.0.0.1]", "[node.example/10.0.0.2]");
    }

    /// Looks a name up, changes its address, and looks it up again.
    static final class Asker {
        private Asker() {}

        @SuppressWarnings("SystemOut") // The test reads it.
        public static void main(String[] arguments) throws Exception {
            JvmNameCache.turnOff();
            for (String ip : List.of("10.0.0.1", "10.0.0.2")) {
                Files.writeString(Path.of(arguments[0]), ip + " node.example\n");
                System.out.println(HostNames.SYSTEM.lookUp("node.example").get());
            }
        }
    }
}
