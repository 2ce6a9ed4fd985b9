// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.Digests;
import dev.dunlin.cli.Cli;
import dev.dunlin.controlplane.v1.ChangeConfigurationRequest;
import dev.dunlin.controlplane.v1.ChangeResponse;
import dev.dunlin.controlplane.v1.ConfigurationServiceGrpc;
import dev.dunlin.controlplane.v1.Plan;
import dev.dunlin.controlplane.v1.StartWorkflowRequest;
import dev.dunlin.controlplane.v1.Workflow;
import dev.dunlin.controlplane.v1.WorkflowServiceGrpc;
import dev.dunlin.controlplane.v1.WorkflowState;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Words;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What reaches the control plane from the files and words that people give to `clusterctl`.
@SuppressWarnings("NullAway.Init")
class UserInputTest {
    private final List<String> rules = new CopyOnWriteArrayList<>();
    private final List<String> reasons = new CopyOnWriteArrayList<>();

    @TempDir Path folder;

    private final class Planning extends ConfigurationServiceGrpc.ConfigurationServiceImplBase {
        @Override
        public void change(
                ChangeConfigurationRequest request, StreamObserver<ChangeResponse> answer) {
            rules.addAll(request.getSetUser().getRulesList());
            answer.onNext(
                    ChangeResponse.newBuilder()
                            .setPlan(Plan.newBuilder().addSteps("store"))
                            .build());
            answer.onCompleted();
        }
    }

    private final class Starting extends WorkflowServiceGrpc.WorkflowServiceImplBase {
        @Override
        public void start(StartWorkflowRequest request, StreamObserver<Workflow> answer) {
            reasons.add(request.getReason());
            answer.onNext(
                    Workflow.newBuilder().setState(WorkflowState.WORKFLOW_STATE_SUCCEEDED).build());
            answer.onCompleted();
        }
    }

    private Cli.Result setUser(String... options) throws IOException {
        try (var controlPlane = new OneService(new Planning(), new Starting())) {
            String[] command = Words.of("user set app --yes --server {}", controlPlane.address());
            return new Cli(folder).run(Programs.words(command, options));
        }
    }

    private Cli.Result setPasswords(String text, String encoding) throws IOException {
        Files.writeString(folder.resolve("app.pw"), text, Charset.forName(encoding));
        return setUser("--new-password-file", "app.pw");
    }

    private static String rule(String password) {
        return "#" + HexFormat.of().formatHex(Digests.sha256().digest(password.getBytes(UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16", "x-UTF-16LE-BOM"})
    void givenCommentsInAPasswordFile_whenAUserIsSet_thenOnlyThePasswordCounts(String encoding)
            throws IOException {
        Cli.Result result = setPasswords("# app\r\n#\r\ngeh\u00e9im\r\n## old\r\n", encoding);

        assertThat(rules).containsExactly(rule("geh\u00e9im"));
        assertThat(result.err()).contains("are comments");
    }

    @Test
    void givenAPasswordThatBeginsWithAHash_whenAUserIsSet_thenItCountsWithAWarning()
            throws IOException {
        Cli.Result result = setPasswords("# f\u00fcr app\n#x9Tq\n", "UTF-8");

        assertThat(rules).containsExactly(rule("#x9Tq"));
        assertThat(result.err()).contains("warning: a line of").doesNotContain("x9Tq");
    }

    @ParameterizedTest
    @ValueSource(strings = {"windows-1252", "UTF-16LE", "UTF-16BE", "X-UTF-32LE-BOM"})
    void givenAPasswordInAnotherEncoding_whenAUserIsSet_thenTheRefusalNamesTheCause(String encoding)
            throws IOException {
        Cli.Result result = setPasswords("geh\u00e9im\n", encoding);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains("app.pw: it is ", "save it as UTF-8");
        assertThat(rules).isEmpty();
    }

    @Test
    void givenOnlyAComment_whenAUserIsSet_thenItIsRefused() throws IOException {
        assertThat(setPasswords("# put the password here\n", "UTF-8").err())
                .contains("has only comments");
        assertThat(rules).isEmpty();
    }

    @Test
    void givenATokenBelowAComment_whenACommandRuns_thenTheFileIsAccepted() throws IOException {
        Files.writeString(folder.resolve("token"), "# of the shop\n" + "t".repeat(32) + "\n");

        assertThat(setUser("--token-file", "token").status()).isZero();
    }

    @Test
    void givenAReasonThatNamesAFile_whenAChangeStarts_thenItIsTextAndOtherArgumentsStillExpand()
            throws IOException {
        Path file = Files.writeString(folder.resolve("oncall"), "--reason 'from the file'");

        setUser("--reason", "@" + file);
        setUser("--reason", "@nobody");
        setUser("@" + file);

        assertThat(reasons).containsExactly("@" + file, "@nobody", "from the file");
    }
}
