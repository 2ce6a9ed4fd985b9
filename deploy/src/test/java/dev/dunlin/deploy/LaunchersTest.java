// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The launchers' decisions, in a copy of a checkout whose Java and Maven only say that they were called.
@SystemTest
class LaunchersTest {
    private static final String START =
            "DUNLIN_NO_BUILD=1 DUNLIN_JAVA_HOME=~/jre 'a checkout/dunlin-node'";
    private static final String WITHOUT_MAVEN =
            "export PATH=~/path DUNLIN_MIRROR=~/mirror SHELL=/bin/sh; cd 'a checkout'; ";

    @TempDir private Path temp;
    private Shell shell;

    @BeforeEach
    void copyTheLaunchers() throws Exception {
        shell = new Shell(temp);
        shell.run(
                """
                mkdir -p 'a checkout/node/target' jre/bin maven/bin mirror path
                cp -R "$CHECKOUT"/{bin,dunlin-node} 'a checkout'
                touch -d 2020-01-01 'a checkout/node/target/dunlin-node-1.jar'
                echo 'JAVA_VERSION="27-ea"' >jre/release
                cat >jre/bin/java <<'EOF'
                #!/bin/sh
                case $1 in
                  -XX:AOTCacheOutput=*) printf x >>~/recordings; [ ! -e ~/broken ] && echo "$@" >"${1#*=}" ;;
                  *) printf '<%s>' "$@" ;;
                esac
                EOF
                printf '#!/bin/sh\\necho Maven runs' >maven/bin/mvn
                chmod +x jre/bin/java maven/bin/mvn
                tar -czf mirror/maven.tar.gz maven
                echo "maven $(sha256sum <mirror/maven.tar.gz | cut -c -64) file:///maven.tar.gz" >'a checkout/bin/lib/tools.list'
                ln -s $(command -v cp dirname grep gzip mkdir mktemp mv readlink rm script sha256sum tar) path
                """);
    }

    @Test
    void givenThePoms_whenALauncherLooksForChanges_thenItReadsTheModulesThatItRuns()
            throws Exception {
        String modules = shell.run("root=$CHECKOUT; . \"$root/bin/lib/java.sh\"; sources_of cli");

        assertThat(modules.lines())
                .contains("cli", "controlplane", "libs/backup", "libs/base", "libs/formats")
                .doesNotContain("node", "tools/testkit");
    }

    @Test
    void givenALaterJre_whenANodeStarts_thenItIsUsedWithTheSharedOptions() throws Exception {
        assertThat(shell.run(START + " --save ''"))
                .contains("a checkout/bin/lib/node.options>", "<-XX:AOTCache=")
                .endsWith("<--save><>");
    }

    @Test
    void givenAnOlderJava_whenANodeStarts_thenItIsPassedOverWithAWarning() throws Exception {
        shell.run("cp -R jre other; echo 'JAVA_VERSION=\"21.0.2\"' >jre/release");

        assertThat(shell.run("JAVA_HOME=~/other " + START))
                .contains("is not a Java 25 or later; using " + temp.resolve("other"));
    }

    @Test
    void givenAClassCache_whenJarsOrJavaOrOptionsChange_thenOnlyThenIsItRecordedAgain()
            throws Exception {
        shell.run(START + "; " + START);
        assertThat(temp.resolve("recordings")).hasSize(1);

        shell.run("touch -d 2019-01-01 a*/node/target/*.aot; " + START);
        shell.run("echo 'JAVA_VERSION=\"28\"' >jre/release; " + START);
        shell.run("echo -Xss1m >>a*/bin/lib/node.options; " + START);
        assertThat(temp.resolve("recordings")).hasSize(4);
    }

    @Test
    void givenNoTerminal_whenAClassCacheIsRecorded_thenOneLineSaysSo() throws Exception {
        assertThat(shell.run(START + "; " + START)).containsOnlyOnce("preparing for fast starts");
    }

    /// {@return the JVM's arguments, if the launcher reads `/sys` and `/proc` below the home directory}
    ///
    /// @param files each with its path, a space and its content
    private String startOn(String... files) throws Exception {
        for (String file : files) {
            String[] parts = file.split(" ", 2);
            Path path = temp.resolve(parts[0]);
            Files.createDirectories(path.getParent());
            Files.writeString(path, parts[1] + "\n");
        }
        shell.run(
                "mkdir -p proc; echo 'MemTotal: 67108864 kB' >proc/meminfo; sed -E \"s,/(sys|proc)/,$HOME&,g\" \"$CHECKOUT/dunlin-node\" >'a checkout/dunlin-node'");
        return shell.run(START);
    }

    @Test
    void givenAKernel_whenANodeStarts_thenItAsksOnlyForHugePagesOf2MiB() throws Exception {
        String size = "sys/kernel/mm/transparent_hugepage/hpage_pmd_size ";

        assertThat(startOn()).doesNotContain("HugePages");
        assertThat(startOn(size + 536870912)).doesNotContain("HugePages");
        assertThat(startOn(size + 2097152))
                .contains("<-XX:+UseTransparentHugePages><-Xlog:pagesize=off>");
    }

    @Test
    void givenAnEcsTask_whenOnlyAHiddenParentHasALimit_thenTheHeapFollowsIt() throws Exception {
        assertThat(
                        startOn(
                                "proc/self/cgroup 9:memory:/ecs/task/container",
                                "sys/fs/cgroup/memory/memory.limit_in_bytes 9223372036854771712",
                                "sys/fs/cgroup/memory/memory.stat rss 4096\nhierarchical_memory_limit 536870912\ntotal_rss 4096"))
                .contains("<-Xmx128m>");
    }

    @Test
    void givenAUnitWithMemoryHigh_whenItIsBelowMemoryMax_thenTheHeapFollowsIt() throws Exception {
        assertThat(
                        startOn(
                                "proc/self/cgroup 0::/system.slice/dunlin.service",
                                "sys/fs/cgroup/system.slice/dunlin.service/memory.max 4294967296",
                                "sys/fs/cgroup/system.slice/dunlin.service/memory.high 3221225472"))
                .contains("<-Xmx768m>");
    }

    @Test
    void givenAClassCache_whenItIsRecorded_thenItGetsNoMachineCodeOfThisCpu() throws Exception {
        assertThat(shell.run(START + " >/dev/null; cat a*/node/target/*.aot"))
                .contains("-XX:-AOTAdapterCaching", "-XX:-AOTStubCaching");
    }

    @Test
    void givenACacheThatCannotBeRecorded_whenNodesStart_thenTheyRunAndItIsTriedOnce()
            throws Exception {
        assertThat(shell.run("touch broken; " + START + "; " + START))
                .containsOnlyOnce("no class cache")
                .doesNotContain("AOTCache=");
    }

    @Test
    void givenALowLimitOfOpenFiles_whenANodeStarts_thenALaterStartRecordsTheCache()
            throws Exception {
        assertThat(shell.run("ulimit -n 150; " + START)).doesNotContain("AOTCache=");
        assertThat(temp.resolve("recordings")).doesNotExist();

        assertThat(shell.run(START)).contains("<-XX:AOTCache=");
    }

    @Test
    void givenTooLittleMemoryForARecording_whenANodeStarts_thenItStartsWithoutOne()
            throws Exception {
        assertThat(shell.run("DUNLIN_MEMORY=512m " + START)).doesNotContain("AOTCache=");
        assertThat(temp.resolve("recordings")).doesNotExist();
    }

    @Test
    void givenNoMavenAndNoTerminal_whenANodeStarts_thenItNamesTheLineThatGetsIt() throws Exception {
        assertThat(shell.run(WITHOUT_MAVEN + "! ./dunlin-node"))
                .contains("needs Maven", "bin/dev tools");
        assertThat(temp.resolve(".cache")).doesNotExist();

        assertThat(shell.run(WITHOUT_MAVEN + "bin/dev tools; bin/dev build"))
                .contains("Maven runs");
    }

    @Test
    void givenNoMavenAndATerminal_whenBuilding_thenItIsDownloadedOnlyAfterAYes() throws Exception {
        assertThat(shell.run(WITHOUT_MAVEN + "! script -qec 'bin/dev build' /dev/null <<<n"))
                .doesNotContain("getting");

        assertThat(
                        shell.run(
                                WITHOUT_MAVEN
                                        + "script -qec 'bin/dev build && bin/dev build' /dev/null <<<y"))
                .containsOnlyOnce("[Y/n]")
                .contains("Maven runs");
    }

    @Test
    void givenAnAlteredArchive_whenItIsDownloaded_thenNothingOfItIsKept() throws Exception {
        shell.run("echo >>mirror/maven.tar.gz");

        assertThat(shell.run(WITHOUT_MAVEN + "! bin/dev tools")).contains("has the SHA-256");
        assertThat(temp.resolve(".cache/dunlin/tools")).isEmptyDirectory();
    }

    @Test
    void givenAMacWithoutTheJdk_whenToolsAreWanted_thenItSaysHowToInstallIt() throws Exception {
        assertThat(
                        shell.run(
                                """
                                printf '#!/bin/sh\\necho Darwin' >path/uname; chmod +x path/uname
                                echo 'can_build() { false; }' >>a*/bin/lib/tools.sh
                                """
                                        + WITHOUT_MAVEN
                                        + "! bin/dev tools"))
                .contains("brew install --cask temurin@25")
                .doesNotContain("no download");
    }
}
