// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands of docs/start/tutorial.md with the launchers, on free ports. It needs the jars, so it runs after Maven has packaged.
class TutorialIT {
    /// A block of commands, and the block of output that follows it.
    private static final Pattern STEP = Pattern.compile("(?s)```sh\n(.*?)```\n\n```\n(.*?)```");

    private static final Pattern PORT = Pattern.compile("\\b700([0-7])\\b");

    /// What `redis-cli` prints is the same in every run, unlike the ids and times of `clusterctl`.
    private static final Pattern REPLY = Pattern.compile("\\d+|OK|confirmed");

    @TempDir private Path temp;
    private int controlPort;

    @BeforeEach
    void installClusterctl() throws Exception {
        Needs.anyVersion("redis-cli");
        controlPort = Ports.freeRun(8);
        new Shell(temp)
                .run(
                        """
                        cat >clusterctl <<'EOF'
                        #!/bin/sh
                        export DUNLIN_NO_BUILD=1 DUNLIN_DIR=~/cluster DUNLIN_JAVA_OPTS='-XX:TieredStopAtLevel=1 -XX:-AOTReplayTraining'
                        [ "$1" != up ] || set -- "$@" --port-base %d
                        exec "$CHECKOUT/clusterctl" "$@"
                        EOF
                        chmod +x clusterctl
                        """
                                .formatted(controlPort + 1));
    }

    @AfterEach
    void stopTheCluster() throws Exception {
        if (controlPort != 0) {
            new Shell(temp).run("./clusterctl down");
        }
    }

    @Test
    void givenTheTutorial_whenItsCommandsRun_thenEachSucceedsAndTheRepliesAreAsPrinted()
            throws Exception {
        String page = Files.readString(Path.of("../docs/start/tutorial.md"));
        List<MatchResult> steps = STEP.matcher(page).results().toList();
        assertThat(steps).hasSize(page.split("```sh\n", -1).length - 1);
        List<String> replies = new ArrayList<>();

        for (MatchResult step : steps) {
            String output = new Shell(temp).run(onFreePorts(step.group(1)));

            assertThat(replies(output)).as(output).isEqualTo(replies(step.group(2)));
            replies.addAll(replies(output));
        }

        assertThat(replies).containsExactly("1000", "OK", "confirmed", "1000");
    }

    private String onFreePorts(String commands) {
        return PORT.matcher(commands)
                .replaceAll(
                        port -> Integer.toString(controlPort + Integer.parseInt(port.group(1))));
    }

    private static List<String> replies(String output) {
        return output.lines().filter(REPLY.asMatchPredicate()).toList();
    }
}
