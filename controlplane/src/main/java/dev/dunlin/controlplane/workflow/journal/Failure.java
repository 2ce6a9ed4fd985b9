// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.journal;

/// Why a workflow failed.
///
/// @param code for programs
/// @param text what failed
/// @param stateNow the state that the failure left the cluster in
/// @param nextCommand the command to go on with; `WORKFLOW` in it stands for the workflow's id
public record Failure(String code, String text, String stateNow, String nextCommand) {
    private static final String ID = "WORKFLOW";

    /// {@return the failure with the workflow's id in its command}
    public Failure of(String workflowId) {
        return new Failure(code, text, stateNow, nextCommand.replace(ID, workflowId));
    }

    /// Thrown out of a step that cannot be carried out.
    public static final class StepFailed extends Exception {
        private final transient Failure failure;

        public StepFailed(String code, String text, String stateNow, String nextCommand) {
            super(text);
            this.failure = new Failure(code, text, stateNow, nextCommand);
        }

        public Failure failure() {
            return failure;
        }
    }

    /// Thrown out of a step because the workflow was cancelled; the step has cleaned up.
    public static final class StepCancelled extends Exception {}
}
