// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.base.secrets.TlsFiles;
import dev.dunlin.testkit.Authority;
import dev.dunlin.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CredentialsTest {
    @Test
    void givenAPasswordFile_whenRenewedAndThenDeleted_thenTheNewPasswordStaysInUse(
            @TempDir Path temp) throws Exception {
        Path file = Files.writeString(temp.resolve("password"), "old");
        var credentials = new Credentials(new NodeLogin("", "", file, null));

        Files.writeString(file, "new");
        Await.until("it is read", () -> credentials.passwords().equals(List.of("new")));
        Files.delete(file);

        Await.until("the file is missed", () -> credentials.problem().isPresent());
        assertThat(credentials.passwords()).containsExactly("new");
    }

    @Test
    void givenACertificate_whenRenewed_thenNewConnectionsGetAnotherContext(@TempDir Path temp)
            throws Exception {
        Authority.Issued issued = new Authority(temp).issue("client");
        var files = new TlsFiles(issued.certificate(), issued.key(), "", issued.ca(), null);
        var credentials = new Credentials(new NodeLogin("", "", null, files));
        SSLContext first = credentials.tls();

        new Authority(temp).issue("client");

        Await.until("it is read", () -> !Objects.equals(credentials.tls(), first));
        assertThat(credentials.problem()).isEmpty();
    }
}
