// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.cli.Cli;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.OneService;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.output.OutputFormat;
import dev.dunlin.controlplane.v1.Plan;
import dev.dunlin.controlplane.v1.StartWorkflowRequest;
import dev.dunlin.controlplane.v1.Workflow;
import dev.dunlin.controlplane.v1.WorkflowServiceGrpc;
import dev.dunlin.controlplane.v1.WorkflowState;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ChangeFlowTest {
    /// A control plane whose workflows all fail.
    private static final class Failing extends WorkflowServiceGrpc.WorkflowServiceImplBase {
        @Override
        public void start(StartWorkflowRequest request, StreamObserver<Workflow> answer) {
            answer.onNext(
                    Workflow.newBuilder()
                            .setId("wf-1")
                            .setState(WorkflowState.WORKFLOW_STATE_FAILED)
                            .build());
            answer.onCompleted();
        }
    }

    @ParameterizedTest
    @EnumSource
    void givenAWorkflowThatFails_whenItHasEnded_thenEveryFormatSaysSoWithTheExitCode(
            OutputFormat format, @TempDir Path folder) throws Exception {
        var out = new ByteArrayOutputStream();
        var session = new Session(Cli.unattended(out), new Environment(folder, folder, Map.of()));
        var options = new ChangeOptions();
        options.yes = true;
        Plan plan = Plan.newBuilder().addSteps("fail over").build();
        try (var controlPlane = new OneService(new Failing());
                var connection = controlPlane.connect()) {
            var flow = new ChangeFlow(session, connection, format, options);

            assertThatThrownBy(() -> flow.run(plan, ChangeFlow.SAME_WITH_YES))
                    .isInstanceOfSatisfying(
                            CliException.class,
                            e -> assertThat(e.exitCode()).isEqualTo(ExitCode.FAILED))
                    .hasMessageContaining("wf-1 failed");
        }
        if (format != OutputFormat.TABLE) {
            assertThat(out.toString(StandardCharsets.UTF_8)).contains("wf-1");
        }
    }
}
