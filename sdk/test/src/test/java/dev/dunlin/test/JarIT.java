// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/// Tries the jar that users get, in JVMs that have none of this build's flags and libraries.
@SystemTest
class JarIT {
    private static final String JAR = System.getProperty("dunlin.test.jar", "");

    /// Uses what renamed packages could break: generated classes, resources, Netty's addresses and its properties.
    static final class User {
        private User() {}

        public static void main(String[] args) {
            // The nodes' threads would keep the JVM alive after a failure.
            Thread.currentThread()
                    .setUncaughtExceptionHandler((_, failure) -> {
                        System.out.println(failure);
                        System.exit(1);
                    });
            Dunlin dunlin = Dunlin.cluster(1, 1).start();
            dunlin.primaryOf("key")
                    .run(
                            "EVAL \"redis.call('command', 'docs', 'get') return redis.call('set', 'key', cjson.encode({1}))\" 0");
            dunlin.primaryOf("key").run("SET key v IFDNE 0000000000000000");
            dunlin.awaitReady();
            System.out.println("served; noUnsafe=" + System.getProperty("io.netty.noUnsafe"));
            System.exit(0);
        }
    }

    @Test
    void givenTheJar_whenListed_thenNothingCanClashWithAnApplication() throws IOException {
        try (var jar = new JarFile(JAR)) {
            assertThat(
                            jar.stream()
                                    .filter(entry -> !entry.isDirectory())
                                    .map(JarEntry::getName)
                                    .filter(name ->
                                            !name.matches(
                                                    "dev/dunlin/(test|shaded)/.*|META-INF/maven/.*")))
                    .containsExactlyInAnyOrder(
                            "META-INF/MANIFEST.MF", "META-INF/LICENSE", "META-INF/NOTICE");
        }
    }

    @Test
    void givenNoFlags_whenAClusterRuns_thenNettysPropertiesAreLeftAlone(@TempDir Path dir)
            throws Exception {
        assertThat(run(dir)).contains("served; noUnsafe=null");
    }

    @Test
    void givenFlagsThatTurnUnsafeOffInNetty_whenAClusterRuns_thenItServes(@TempDir Path dir)
            throws Exception {
        assertThat(run(dir, "-Dio.netty.noUnsafe=true", "--sun-misc-unsafe-memory-access=warn"))
                .contains("served; noUnsafe=true");
    }

    @Test
    void givenALocaleWithItsOwnDigits_whenAClusterRuns_thenReplicasCanReadTheDataSet(
            @TempDir Path dir) throws Exception {
        assertThat(run(dir, "-Duser.language=ar", "-Duser.country=EG")).contains("served;");
    }

    @Test
    void givenFlagsThatForbidNativeMemory_whenStarted_thenTheRightFlagIsNamed(@TempDir Path dir)
            throws Exception {
        assertThat(run(dir, "--sun-misc-unsafe-memory-access=deny"))
                .contains("start the JVM with --sun-misc-unsafe-memory-access=allow");
        assertThat(run(dir, "--illegal-native-access=deny"))
                .contains("start the JVM with --enable-native-access=ALL-UNNAMED");
    }

    private static String run(Path dir, String... flags) throws Exception {
        List<String> command = new ArrayList<>(List.of(flags));
        command.addFirst(Programs.JAVA);
        String classPath =
                String.join(File.pathSeparator, JAR, home(Logger.class), home(User.class));
        command.addAll(List.of("-Djava.io.tmpdir=" + dir, "-cp", classPath, User.class.getName()));
        return Programs.finish(
                        Programs.builder(command), dir.resolve("output"), Duration.ofMinutes(5))
                .output();
    }

    private static String home(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
    }
}
