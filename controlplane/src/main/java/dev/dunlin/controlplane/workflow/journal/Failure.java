// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.journal;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdviceCodec;
import dev.dunlin.base.advice.AdvisedCommand;
import java.util.List;
import java.util.Objects;

/// Why a workflow failed.
///
/// @param code for programs
/// @param text what failed
/// @param stateNow the state that the failure left the cluster in
/// @param nextCommand what to do next, as plain text
/// @param advice the typed form of the texts; null in an older journal
public record Failure(
        String code, String text, String stateNow, String nextCommand, List<String> advice) {
    /// In an advised command, it stands for the workflow's id.
    private static final String ID = "WORKFLOW";

    public Failure {
        advice = List.copyOf(Objects.requireNonNullElse(advice, List.of()));
    }

    public Failure(String code, String text, String stateNow, String next) {
        this(code, text, stateNow, Advice.of(next));
    }

    public Failure(String code, String text, String stateNow, Advice next) {
        this(
                code,
                text,
                stateNow,
                next.text(),
                AdviceCodec.encodeAll(List.of(Advice.of(text), next)));
    }

    public Advice next() {
        return AdviceCodec.decode(nextCommand, advice);
    }

    /// {@return the failure with the workflow's id in its commands}
    public Failure of(String workflowId) {
        return new Failure(
                code,
                text,
                stateNow,
                next().mapCommands(command ->
                        new AdvisedCommand(
                                command.arguments().stream()
                                        .map(word -> word.equals(ID) ? workflowId : word)
                                        .toList(),
                                command.target())));
    }

    /// Thrown out of a step that cannot be carried out.
    public static final class StepFailed extends Exception {
        private final transient Failure failure;

        public StepFailed(String code, String text, String stateNow, String next) {
            this(code, text, stateNow, Advice.of(next));
        }

        public StepFailed(String code, String text, String stateNow, Advice next) {
            super(text);
            this.failure = new Failure(code, text, stateNow, next);
        }

        public Failure failure() {
            return failure;
        }
    }

    /// Thrown out of a step because the workflow was cancelled; the step has cleaned up.
    public static final class StepCancelled extends Exception {}
}
