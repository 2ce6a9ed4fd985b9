// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.config.CommandLine;
import dev.dunlin.node.memory.BudgetRules;
import dev.dunlin.testkit.Needs;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The files that `dunlin-configure` writes. `servers-check` runs clusters with them.
class ConfigureTest {
    private static final long MIB = 1 << 20;

    /// Python verifies strictly from version 3.13 on.
    private static final String VERIFY =
            "openssl verify -x509_strict -CAfile secrets/ca.crt %s secrets/node.crt\n";

    @TempDir private Path home;

    @BeforeEach
    void needs() {
        Needs.linux();
        Needs.program("openssl");
    }

    private String run(String script) throws Exception {
        return new Shell(home).run("PATH=$CHECKOUT/deploy/packages:$PATH\n" + script);
    }

    @ParameterizedTest
    @ValueSource(strings = {"three-servers.md", "six-servers.md"})
    void givenTheGuidesCommand_whenRun_thenANodeReadsItsFileAndTheCertificatePasses(String page)
            throws Exception {
        String block =
                Stream.of(Files.readString(Path.of("../docs/start", page)).split("```sh|```"))
                        .filter(text -> text.contains("\ndunlin-configure "))
                        .findFirst()
                        .orElseThrow();

        assertThat(run(block + VERIFY.formatted("-verify_ip 10.0.0.3"))).contains("node.crt: OK");

        assertThat(run("find dunlin -mindepth 1 -perm /077")).as("what others can read").isEmpty();
        Path file = home.resolve("dunlin/servers/10.0.0.3/redis.conf");
        assertThat(CommandLine.parse(List.of(file.toString()), InputStream.nullInputStream()))
                .isNotNull();
        assertThat(Files.readString(file).contains("tls-primary-port"))
                .isEqualTo(page.startsWith("three"));
    }

    @Test
    void givenIpv6ZonesAndOptions_whenConfigured_thenEachServerGetsItsOwn() throws Exception {
        run(
                "dunlin-configure --archive=s3://safe/shop --alt-name db.example.com --set save= a/fd00::1 b/fd00::2 c/fd00::3\n"
                        + VERIFY.formatted("-verify_ip fd00::2")
                        + VERIFY.formatted("-verify_hostname db.example.com"));

        assertThat(home.resolve("servers/fd00::2/redis.conf"))
                .content()
                .contains("availability-zone b\n")
                .endsWith("save \"\"\n");
        assertThat(home.resolve("servers/fd00::2/archive.env"))
                .content()
                .startsWith("OPTIONS=s3://safe/shop --seed [fd00::1]:6379,[fd00::2]:6379,");
    }

    @ParameterizedTest
    @CsvSource({"1g, 1024, 614", "5G, 5120, 3072", "20480mb, 20480, 12288", "64g, 65536, 31744"})
    void givenAMemoryLimit_whenConfigured_thenMaxmemoryFitsIt(
            String size, long limitMib, long maxMemoryMib) throws Exception {
        assertThat(run("dunlin-configure 10.0.0.{1..3} --memory " + size + "; cat servers/*.1/*"))
                .contains(
                        "DUNLIN_MEMORY=" + limitMib + "m\n", "maxmemory " + maxMemoryMib + "mb\n");

        assertThat(new BudgetRules(limitMib * MIB, limitMib / 4 * MIB).fittingBytes())
                .isGreaterThanOrEqualTo(maxMemoryMib * MIB);
    }

    @Test
    void givenAClustersFiles_whenConfiguredAgain_thenOnlyTheCertificateIsNew() throws Exception {
        String output =
                run(
                        """
                        dunlin-configure 10.0.0.{1..3}
                        sha256sum secrets/* >before
                        mv ca.key safe
                        dunlin-configure 10.0.0.{1..4} || echo "without the key: $?"
                        mv safe ca.key
                        dunlin-configure 10.0.0.{1,2,300} || echo "with a wrong address: $?"
                        sha256sum --quiet -c before
                        dunlin-configure 10.0.0.{1..4}
                        sha256sum -c before || :
                        """
                                + VERIFY.formatted("-verify_ip 10.0.0.4"));

        assertThat(output)
                .contains("ca.key is missing", "without the key: 2", "with a wrong address: 2")
                .contains("ca.crt: OK", "password: OK", "node.crt: FAILED", "node.key: FAILED");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    10.0.0.{1,2}                        | at least three servers
                    10.0.0.{1,2,1}                      | named twice
                    10.0.0.{1..3}:6379                  | without a port
                    db{1..3}.example.com                | not an IP address
                    a/10.0.0.1 10.0.0.{2,3}             | to all servers, or to none
                    10.0.0.{1..3} --archive archive     | an absolute path
                    10.0.0.{1..3} --archive "/mnt/a b"  | without spaces
                    10.0.0.{1..3} --archive /tmp        | is deleted when
                    10.0.0.{1..3} --archive /var//tmp/a | is deleted when
                    10.0.0.{1..3} --archive /a/../run/b | is deleted when
                    10.0.0.{1..3} --archive /home/a     | cannot write to /home/a
                    10.0.0.{1..3} --memory 8            | a size in m or g
                    10.0.0.{1..3} --memory 512m         | at least 1 GiB
                    10.0.0.{1..3} --set maxmemory       | NAME=VALUE
                    10.0.0.{1..3} --alt-name a,IP:1::1  | neither a host name
                    10.0.0.{1..3} --memory              | needs a value
                    10.0.0.{1..3} --replicas 2          | no option --replicas
                    """)
    void givenAMistake_whenConfigured_thenItIsNamedAndNothingIsWritten(String words, String error)
            throws Exception {
        assertThat(run("mkdir new; cd new; dunlin-configure " + words + " || echo status $?"))
                .contains(error, "status 2");
        assertThat(home.resolve("new")).isEmptyDirectory();
    }
}
