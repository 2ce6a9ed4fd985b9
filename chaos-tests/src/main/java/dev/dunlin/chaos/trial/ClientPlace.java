// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import dev.dunlin.chaos.cluster.Shell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A place where clients can run, with access to the cluster's network and its host names.
interface ClientPlace {
    /// The release of redis-py to test.
    String REDIS_PY = "redis==8.2.1";

    /// Time limit for installing it.
    Duration INSTALLING = Duration.ofMinutes(3);

    /// Prepares everything that clients need there. Called once, before the first one is started.
    void open();

    /// {@return the command that runs one of the Java clients}
    List<String> java(Class<?> main);

    /// {@return the command that runs the Python client}
    List<String> python();

    /// {@return the command that installs redis-py into the folder `library`}
    static List<String> installWords(String library) {
        return List.of("python3", "-m", "pip", "install", "--quiet", "--target", library, REDIS_PY);
    }

    /// {@return the command that starts a Java client}
    static List<String> javaWords(String java, String classPath, String login, Class<?> main) {
        return List.of(
                java,
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dlogin=" + login,
                "-cp",
                classPath,
                main.getName());
    }

    /// {@return the command that starts the Python client with the redis-py of `library`}
    static List<String> pythonWords(String library, String login, String script) {
        return List.of("env", "PYTHONPATH=" + library, "LOGIN=" + login, "python3", script);
    }

    /// This computer. If the cluster cannot be reached from here, a prefix command runs the clients inside the cluster's network.
    ///
    /// @param prefix  that command with its arguments; empty when the cluster can be reached from here
    /// @param script  the Python client
    /// @param library folder for redis-py
    /// @param login   folder of the [LoginFiles]
    record Here(List<String> prefix, Path script, Path library, Path login) implements ClientPlace {
        @Override
        public void open() {
            if (!library.toFile().isDirectory()) {
                Shell.run(INSTALLING, Map.of(), installWords(library.toString()));
            }
        }

        @Override
        public List<String> java(Class<?> main) {
            return prefixed(
                    javaWords(
                            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                            System.getProperty("java.class.path"),
                            login.toString(),
                            main));
        }

        @Override
        public List<String> python() {
            return prefixed(pythonWords(library.toString(), login.toString(), script.toString()));
        }

        private List<String> prefixed(List<String> command) {
            List<String> words = new ArrayList<>(prefix);
            words.addAll(command);
            return words;
        }
    }
}
