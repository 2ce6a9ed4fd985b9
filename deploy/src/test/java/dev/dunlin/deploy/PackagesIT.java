// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The archive and the Debian package, unpacked and started; `bin/dev package-check` installs them.
///
/// Needs the jars, so it runs after Maven has packaged. To save time, their runtime is a script that calls this Java with the same modules.
@SystemTest
class PackagesIT {
    @TempDir private static Path temp;

    @BeforeAll
    static void assemble() throws Exception {
        new Shell(temp)
                .run(
                        """
                        umask 077
                        mkdir -p runtime/{bin,lib} 'an archive'
                        cp "$JAVA_HOME/release" runtime
                        cp "$JAVA_HOME/lib/libjava.so" runtime/lib
                        cat >runtime/bin/java <<EOF
                        #!/bin/sh
                        echo its own runtime
                        exec "$JAVA_HOME/bin/java" --limit-modules $(paste -sd , "$CHECKOUT/deploy/docker/java.modules") "\\$@"
                        EOF
                        chmod +x runtime/bin/java
                        SOURCE_DATE_EPOCH=1767225600 "$CHECKOUT/deploy/packages/assemble" runtime amd64 .
                        tar -xzf *.tar.gz -C 'an archive' --strip-components=1
                        dpkg-deb -x *.deb deb
                        """);
    }

    @Test
    void givenTheArchive_whenItsProgramsStart_thenTheyUseItsRuntime() throws Exception {
        assertThat(
                        new Shell(temp)
                                .run(
                                        "export DUNLIN_NO_CACHE=1; an*/bin/clusterctl version; an*/bin/dunlin-controlplane --help"))
                .containsSubsequence(
                        "its own runtime", "clusterctl ", "its own runtime", "--data-dir");
    }

    @Test
    void givenTheDebianPackage_whenANodeStartsWithItsSettings_thenItServesAndSaves()
            throws Exception {
        new Shell(temp)
                .run(
                        """
                        port=%d
                        DUNLIN_NO_CACHE=1 deb/usr/bin/dunlin-node deb/usr/share/dunlin/redis.conf --port $port --dir data --logfile '' &
                        until [ "$(redis-cli -p $port set greeting hello 2>&1)" = OK ]; do kill -0 $!; sleep 0.1; done
                        kill $!
                        wait $!
                        """
                                .formatted(Ports.free()));

        assertThat(temp.resolve("data/dump.rdb")).isNotEmptyFile();
        assertThat(temp.resolve("data/appendonlydir/appendonly.aof.1.incr.aof"))
                .content()
                .contains("greeting");
    }

    @Test
    void givenSnapshotsAndCandidates_whenDpkgComparesThem_thenTheReleaseIsAnUpgrade()
            throws Exception {
        String script =
                """
                export SOURCE_DATE_EPOCH=1767225600
                before=1.1.0
                for version in 1.2.0-SNAPSHOT 1.2.0-rc1 1.2.0-rc2 1.2.0; do
                  next=$("$CHECKOUT/deploy/packages/debian-version" $version)
                  dpkg --compare-versions $before lt $next
                  echo $next
                  before=$next
                done
                """;

        assertThat(new Shell(temp).run(script).lines())
                .containsExactly("1.2.0~20260101000000", "1.2.0~rc1", "1.2.0~rc2", "1.2.0");
    }

    @Test
    void givenBothPackages_whenListed_thenNoOwnerModeOrTimeComesFromTheBuild() throws Exception {
        String list = new Shell(temp).run("export TZ=UTC; tar -tvf *.tar.gz; dpkg-deb -c *.deb");

        assertThat(list.lines())
                .allMatch(line ->
                        line.matches(
                                "(-rw-r--r--|[-d]rwxr-xr-x|lrwxrwxrwx) (0/0|root/root) +\\d+ 2026-01-01 00:00 .*"));
        assertThat(list)
                .contains(
                        "./lib/systemd/system/dunlin.service",
                        "./etc/logrotate.d/dunlin",
                        "./usr/share/man/man1/clusterctl-up.1.gz",
                        "./usr/share/bash-completion/completions/clusterctl");
    }
}
