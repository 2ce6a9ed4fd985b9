// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.run.BackupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Without keys in the environment, a store finds the credentials of a role. One mock is the store
/// and every source of credentials.
class S3CredentialsTest {
    private static final String JSON =
            """
            {"AccessKeyId":"%s","SecretAccessKey":"s","Token":"t","Expiration":"2999-01-01T00:00:00Z"}
            """
                    .formatted(S3StoreTest.KEY_ID);

    @AutoClose private final FaultyFront mock = new FaultyFront(this::answer);
    @AutoClose private final AwsSettings settings;
    private final FakeS3 s3 = new FakeS3();
    private final Path temp;

    S3CredentialsTest(@TempDir Path temp) throws IOException {
        this.temp = temp;
        settings = new AwsSettings(temp, mock.endpoint());
    }

    private FaultyFront.Reply answer(FaultyFront.Request request) {
        return switch (request.uri().getPath()) {
            case "/none" -> FaultyFront.Reply.error(404, "NotFound");
            case "/pod", "/latest/meta-data/iam/security-credentials/machine" -> ok(JSON);
            case "/latest/api/token" -> ok("token");
            case "/latest/meta-data/iam/security-credentials/" -> ok("machine");
            case "/" ->
                    new String(request.body(), UTF_8).contains("WebIdentityToken=of-the-pod")
                            ? ok(
                                    """
                                    <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                                    <AccessKeyId>%s</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>
                                    <Expiration>2999-01-01T00:00:00Z</Expiration>
                                    </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
                                    """
                                            .formatted(S3StoreTest.KEY_ID))
                            : FaultyFront.Reply.error(403, "AccessDenied");
            default -> s3.answer(request);
        };
    }

    private static FaultyFront.Reply ok(String body) {
        return new FaultyFront.Reply(200, "", body.getBytes(UTF_8));
    }

    private S3Store open(Map<String, String> variables) throws IOException {
        return new S3Store(
                "s3://safe", new S3Options(mock.endpoint(), null, null, null), variables, temp);
    }

    private Map<String, Long> list() throws IOException {
        try (var store = open(Map.of())) {
            return store.list("");
        }
    }

    @Test
    void givenASourceThatIsDown_whenItReturns_thenThatWasNoUsageErrorAndTheStoreWorks()
            throws IOException {
        Files.writeString(temp.resolve("token"), "of-the-pod");
        settings.set("aws.roleArn", "arn:aws:iam::123456789012:role/backups");
        mock.faults.addAll(Collections.nCopies(100, FaultyFront.Fault.INTERNAL_ERROR));
        try (var store = open(Map.of())) {
            assertThatThrownBy(() -> store.list(""))
                    .isInstanceOfSatisfying(
                            BackupException.class,
                            error ->
                                    assertThat(error.kind())
                                            .isEqualTo(BackupException.Kind.FAILED));

            mock.faults.clear();

            assertThat(store.list("")).isEmpty();
        }
    }

    @Test
    void givenKeysInADirectory_whenTheyAreRenewed_thenTheNextRequestHasThem() throws IOException {
        try (var store =
                open(
                        Map.of(
                                "DUNLIN_S3_CREDENTIALS_DIR",
                                temp.toString(),
                                "AWS_ACCESS_KEY_ID",
                                "old",
                                "AWS_SECRET_ACCESS_KEY",
                                "s"))) {
            assertThatThrownBy(() -> store.list("")).hasMessageContaining("InvalidAccessKeyId");

            Files.writeString(temp.resolve("AWS_ACCESS_KEY_ID"), S3StoreTest.KEY_ID + "\n");
            Files.writeString(temp.resolve("AWS_SECRET_ACCESS_KEY"), "s\n");

            assertThat(store.list("")).isEmpty();
        }
    }

    @Test
    void givenARevokedKey_whenAnOlderFileReplacesTheProfile_thenItIsRead() throws IOException {
        String profile = "[default]\naws_secret_access_key=s\naws_access_key_id=";
        Path file = Files.writeString(temp.resolve("credentials"), profile + "old");
        try (var store = open(Map.of())) {
            assertThatThrownBy(() -> store.list("")).hasMessageContaining("InvalidAccessKeyId");

            Files.setLastModifiedTime(
                    Files.writeString(file, profile + S3StoreTest.KEY_ID), FileTime.fromMillis(0));

            assertThat(store.list("")).isEmpty();
        }
    }

    @Test
    void givenAWebIdentity_whenListed_thenItsRoleIsUsed() throws IOException {
        Files.writeString(temp.resolve("token"), "of-the-pod");
        settings.set("aws.roleArn", "arn:aws:iam::123456789012:role/backups");

        assertThat(list()).isEmpty();
    }

    @Test
    void givenAPodIdentity_whenListed_thenItsRoleIsUsed() throws IOException {
        settings.set("aws.containerCredentialsFullUri", mock.endpoint() + "/pod");

        assertThat(list()).isEmpty();
    }

    @Test
    void givenAnInstanceRole_whenListed_thenItIsUsed() throws IOException {
        settings.set("aws.disableEc2Metadata", "false");

        assertThat(list()).isEmpty();
    }

    @Test
    void givenAProfile_whenListed_thenItsKeyIsUsed() throws IOException {
        Files.writeString(
                temp.resolve("credentials"),
                "[default]\naws_access_key_id="
                        + S3StoreTest.KEY_ID
                        + "\naws_secret_access_key=s\n");

        assertThat(list()).isEmpty();
    }

    @Test
    void givenARoleThatIsRefused_whenListed_thenTheErrorSaysWhatEachSourceAnswered()
            throws IOException {
        Files.writeString(temp.resolve("token"), "of-another-pod");
        settings.set("aws.roleArn", "arn:aws:iam::123456789012:role/backups");

        assertThatThrownBy(this::list)
                .hasMessageStartingWith("there are no credentials")
                .hasMessageContaining("Status Code: 403")
                .hasMessageNotContaining("of-another-pod")
                .isInstanceOfSatisfying(
                        BackupException.class,
                        error -> assertThat(error.kind()).isEqualTo(BackupException.Kind.USAGE));
    }
}
