// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the launcher and the packages need from clusterctl.
class PackagingTest {
    @TempDir Path temp;

    @Test
    void givenTheCommands_whenManPagesAreWritten_thenEachVisibleOneHasOptionsAndExamples()
            throws IOException {
        ManualPages.main(new String[] {temp.toString()});

        assertThat(temp.resolve("clusterctl.1"))
                .content()
                .containsOnlyOnce("clusterctl\\-check(1)")
                .doesNotContain("warm");
        assertThat(temp.resolve("clusterctl-status.1"))
                .content()
                .contains(
                        "\\-w, \\-\\-watch\n",
                        "\\-\\-interval SECONDS\n",
                        "Default: 1.",
                        "jq \\-r \\(aq.status");
        assertThat(temp.resolve("clusterctl-completion.1")).content().contains("\"${fpath[1]}");
    }

    @Test
    void givenTheOptionVersion_whenRun_thenItIsTheCommand() {
        assertThat(new Cli(temp).run("--version")).isEqualTo(new Cli(temp).run("version"));
    }

    @Test
    void givenNoCluster_whenWarmedUp_thenAllItsCommandsSucceed() {
        assertThat(new Cli(temp).run("warm-up")).isEqualTo(new Cli.Result(0, "", ""));
    }
}
