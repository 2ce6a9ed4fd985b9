// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.testkit.Authority;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Files that `openssl` has written, whole and damaged.
class TlsFilesTest {
    @TempDir Path directory;

    private TlsMaterial load(String certificate, String key, String passphrase) throws IOException {
        return new TlsFiles(
                        directory.resolve(certificate),
                        directory.resolve(key),
                        passphrase,
                        null,
                        null)
                .load();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rsa:2048", "ec -pkeyopt ec_paramgen_curve:P-384"})
    void givenAKeyInEachFormat_whenLoaded_thenItFitsItsCertificate(String kind) throws IOException {
        var authority = new Authority(directory);
        authority.openssl("req -x509 -nodes -subj /CN=a -keyout a.key -out a.crt -newkey " + kind);
        for (String form : List.of("pkey", "pkey -traditional")) {
            authority.openssl(form + " -in a.key -out b.key");
            assertThat(load("a.crt", "b.key", "").context()).isNotNull();
        }
        for (String form :
                List.of(
                        "pkey -aes256",
                        "pkey -des3",
                        "pkcs8 -topk8 -v2 aes128 -v2prf hmacWithSHA1",
                        "pkey -traditional -aes256",
                        "pkey -traditional -des3")) {
            authority.openssl(form + " -in a.key -out b.key -passout pass:sesame");
            assertThat(load("a.crt", "b.key", "sesame").key()).as(form).isNotNull();
            assertThatThrownBy(() -> load("a.crt", "b.key", ""))
                    .hasMessageContaining("give its passphrase");
            assertThatThrownBy(() -> load("a.crt", "b.key", "wrong"))
                    .hasMessageContaining("cannot be decrypted");
        }
    }

    @Test
    void givenAPassphraseThatIsNotAscii_whenLoaded_thenItIsTakenAsUtf8() throws IOException {
        var authority = new Authority(directory);
        authority.openssl("req -x509 -nodes -subj /CN=a -keyout a.key -out a.crt -newkey rsa:2048");
        Files.writeString(directory.resolve("passphrase"), "sésame");
        for (String form :
                List.of(
                        "pkey -aes256",
                        "pkcs8 -topk8 -v2 des3 -v2prf hmacWithSHA1",
                        "pkey -traditional -aes128")) {
            authority.openssl(form + " -in a.key -out b.key -passout file:passphrase");
            assertThat(load("a.crt", "b.key", "sésame").key()).as(form).isNotNull();
        }
    }

    @Test
    void givenAnEd25519KeyAfterOtherBlocks_whenLoaded_thenTheyAreSkipped() throws IOException {
        var authority = new Authority(directory);
        authority.openssl("req -x509 -nodes -subj /CN=a -keyout a.key -out a.crt -newkey ed25519");
        authority.openssl("genpkey -genparam -algorithm DH -pkeyopt group:ffdhe2048 -out dh");
        Files.writeString(
                directory.resolve("all"),
                Files.readString(directory.resolve("dh"))
                        + Files.readString(directory.resolve("a.key")).indent(2));

        assertThat(load("a.crt", "all", "")).isEqualTo(load("a.crt", "a.key", ""));
    }

    @Test
    void givenOneFileSavedOnWindows_whenLoaded_thenItIsTheSame() throws IOException {
        var issued = new Authority(directory).issue("a");
        String both =
                "\uFEFF"
                        + Files.readString(issued.key())
                        + "a remark\n"
                        + Files.readString(issued.certificate());
        Path file = directory.resolve("both");

        Files.writeString(file, both.replace("\n", "\r\n"));
        assertThat(load("both", "both", "")).isEqualTo(load("a.crt", "a.key", ""));
        Files.writeString(
                file, both.replace("\uFEFF", "f\u00fcr a\n"), StandardCharsets.ISO_8859_1);
        assertThat(load("both", "both", "")).isEqualTo(load("a.crt", "a.key", ""));

        Files.writeString(file, both, StandardCharsets.UTF_16LE);
        assertThatThrownBy(() -> load("both", "both", "")).hasMessageContaining("UTF-16");
        Files.writeString(file, both.replace(' ', '\u00a0'));
        assertThatThrownBy(() -> load("both", "both", "")).hasMessageContaining("U+00A0");
    }

    @Test
    void givenADirectoryOfAuthorities_whenLoaded_thenEachCountsOnce() throws IOException {
        Path own = new Authority(directory).certificate();
        Files.copy(
                new Authority(directory.resolve("other")).certificate(),
                directory.resolve("1a2b3c4d.0"));

        assertThat(new TlsFiles(null, null, "", own, directory).load().authorities()).hasSize(2);
    }

    @Test
    void givenWrongFiles_whenLoaded_thenTheErrorNamesFileAndReason() throws IOException {
        var authority = new Authority(directory);
        Files.writeString(
                directory.resolve("cut"),
                Files.readString(authority.issue("a").certificate()).substring(0, 200));
        authority.openssl("x509 -in a.crt -signkey a.key -days -1 -out old.crt");

        assertThatThrownBy(() -> load("none", "a.key", ""))
                .hasMessageContaining("none: no such file");
        assertThatThrownBy(() -> load("a.key", "a.key", ""))
                .hasMessageContaining("a.key has no certificate");
        assertThatThrownBy(() -> load("a.crt", "a.crt", ""))
                .hasMessageContaining("a.crt has no private key");
        assertThatThrownBy(() -> load("a.crt", "ca.key", ""))
                .hasMessageContaining("ca.key does not belong");
        assertThatThrownBy(() -> load("cut", "a.key", "")).hasMessageContaining("cut is cut off");
        assertThatThrownBy(() -> load("old.crt", "a.key", ""))
                .hasMessageContaining("old.crt expired on");
    }

    @Test
    void givenRsaPssOrAnExplicitCurve_whenLoaded_thenTheErrorNamesTheRemedy() throws IOException {
        var authority = new Authority(directory);
        String create = "req -x509 -nodes -subj /CN=a -out a.crt ";
        authority.openssl(create + "-keyout a.key -newkey rsa-pss");
        assertThatThrownBy(() -> load("a.crt", "a.key", ""))
                .hasMessageContainingAll("a.key", "RSA-PSS");

        authority.openssl("ecparam -genkey -name prime256v1 -param_enc explicit -out old.key");
        authority.openssl(create + "-key old.key");
        assertThatThrownBy(() -> load("a.crt", "old.key", ""))
                .hasMessageContainingAll("a.crt", "named_curve");

        authority.openssl("ec -param_enc named_curve -in old.key -out new.key");
        authority.openssl(create + "-key new.key");
        assertThatThrownBy(() -> load("a.crt", "old.key", ""))
                .hasMessageContainingAll("old.key", "named_curve");
        assertThat(load("a.crt", "new.key", "").key()).isNotNull();
    }

    @Test
    void givenFilesThatChange_whenChecked_thenOnlyAWholeRenewalCounts() throws IOException {
        var authority = new Authority(directory);
        var issued = authority.issue("a");
        var next = authority.issue("b");
        var files = new TlsFiles(issued.certificate(), issued.key(), "", issued.ca(), null);
        var renewal = new Renewal<>("certificates", files::load, files.load());
        assertThat(renewal.check()).isEmpty();

        Files.copy(next.key(), issued.key(), StandardCopyOption.REPLACE_EXISTING);
        assertThat(renewal.check()).isEmpty();

        Files.copy(next.certificate(), issued.certificate(), StandardCopyOption.REPLACE_EXISTING);
        assertThat(renewal.check())
                .contains(new TlsFiles(next.certificate(), next.key(), "", next.ca(), null).load());
        assertThat(renewal.check()).isEmpty();
    }
}
