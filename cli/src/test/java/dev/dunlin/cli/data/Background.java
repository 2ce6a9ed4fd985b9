// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.cli.ClusterCtl;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Io;
import dev.dunlin.testkit.Programs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A clusterctl in a process of its own, for the commands that run until they get a signal.
final class Background implements Closeable {
    private final Path log;
    private final Process process;

    /// @param variables are added to the environment
    Background(Path temp, Map<String, String> variables, Object... arguments) throws IOException {
        log = Files.createTempFile(temp, "clusterctl", ".log");
        ProcessBuilder builder =
                Programs.builder(
                        Programs.JAVA,
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ClusterCtl.class.getName(),
                        arguments);
        builder.environment().putAll(variables);
        process = Programs.start(builder, log);
    }

    String output() throws IOException {
        return Files.readString(log);
    }

    Background awaitOutput(String text) throws IOException {
        await("it prints " + text, () -> output().contains(text));
        return this;
    }

    /// Fails with what it has printed, if it ends first or the time is over.
    void await(String what, Await.Condition condition) throws IOException {
        Await.until(
                what,
                Await.TIMEOUT_MS,
                () -> condition.holds() || !process.isAlive(),
                this::output);
        assertThat(process.isAlive()).as(() -> "it runs\n" + Io.get(this::output)).isTrue();
    }

    /// Sends SIGTERM, and expects success. {@return all that it has printed}
    String stop() throws Exception {
        return stop(0);
    }

    String stop(int status) throws Exception {
        process.destroy();
        return ending(status);
    }

    String ending(Integer... statuses) throws Exception {
        assertThat(process.waitFor(TestServers.DEADLINE_MS, TimeUnit.MILLISECONDS)).isTrue();
        assertThat(process.exitValue()).as(output()).isIn(List.of(statuses));
        return output();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
