// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// Runs scripts in a folder that is also their home. `$CHECKOUT` is the root of the project, and `$JAVA_HOME` the Java of the test.
record Shell(Path folder) {
    private static final int MINUTES_MAX = 10;

    /// {@return all that the script printed} Each of its commands must succeed.
    String run(String script) throws IOException, InterruptedException {
        Path output = Files.createTempFile(folder, "output", "");
        var builder =
                Programs.builder("bash", "-euc", script)
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        var variables = builder.environment();
        variables.keySet().removeIf(name -> !name.equals("PATH"));
        variables.put("DUNLIN_WARM_UP_MS", "0");
        variables.put("HOME", folder.toString());
        variables.put("CHECKOUT", Path.of("..").toRealPath().toString());
        variables.put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        process.getOutputStream().close();
        if (!process.waitFor(MINUTES_MAX, TimeUnit.MINUTES)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        String printed = Files.readString(output);
        assertThat(process.waitFor()).as("%s%n%s", script, printed).isZero();
        return printed;
    }
}
