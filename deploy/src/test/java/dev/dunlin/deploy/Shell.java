// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// Runs scripts in a folder that is also their home. `$CHECKOUT` is the root of the project, and `$JAVA_HOME` the Java of the test.
record Shell(Path folder) {
    private static final Duration LIMIT = Duration.ofMinutes(10);

    /// {@return all that the script printed} Each of its commands must succeed.
    String run(String script) throws IOException, InterruptedException {
        Path output = Files.createTempFile(folder, "output", "");
        var builder = Programs.builder("bash", "-euc", script).directory(folder.toFile());
        var variables = builder.environment();
        variables.keySet().removeIf(name -> !name.equals("PATH"));
        variables.put("DUNLIN_WARM_UP_MS", "0");
        variables.put("HOME", folder.toString());
        variables.put("CHECKOUT", Path.of("..").toRealPath().toString());
        variables.put("JAVA_HOME", System.getProperty("java.home"));
        var result = Programs.finish(builder, output, LIMIT);
        assertThat(result.status()).as("%s%n%s", script, result.output()).isZero();
        return result.output();
    }
}
