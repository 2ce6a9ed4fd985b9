// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.remedy;

import static dev.dunlin.base.advice.Advice.clusterctl;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdviceCodec;
import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.base.advice.ShellWords;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.Event;
import dev.dunlin.controlplane.v1.Finding;
import dev.dunlin.controlplane.v1.Plan;
import dev.dunlin.controlplane.v1.Workflow;
import dev.dunlin.controlplane.v1.WorkflowError;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Completes the advice in every reply of a control plane, before a command sees it.
public record ReplyRemedies(Remedies remedies) implements ClientInterceptor {
    // Placeholders for addresses that only a follower knows.
    private static final String OWN_SEED = "FOLLOWER_SEED";
    private static final String OTHER_SEED = "FOLLOWER_FROM";

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            @SuppressWarnings(
                                    "unchecked") // A message's builder makes the same type.
                            public void onMessage(R reply) {
                                super.onMessage((R) complete((Message) reply));
                            }
                        },
                        headers);
            }
        };
    }

    private Message complete(Message message) {
        // Reflection takes long at its first use, and most replies have no advice.
        if (!message.toByteString().toStringUtf8().contains(Advice.PROGRAM)) {
            return message;
        }
        Message.Builder withParts = message.toBuilder();
        message.getAllFields()
                .forEach((field, value) -> {
                    if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                        withParts.setField(field, completeParts(value));
                    }
                });
        Message.Builder completed =
                switch (withParts.build()) {
                    case Finding finding -> completeFinding(finding);
                    case Event event when event.getKind().equals("SET_ASIDE") ->
                            event.toBuilder()
                                    .setText(
                                            completing(
                                                    event.getText(), clusterctl("set-aside list")));
                    case Workflow workflow when workflow.hasProgress() ->
                            workflow.toBuilder()
                                    .setProgress(
                                            workflow.getProgress().toBuilder()
                                                    .setStallReason(
                                                            completing(
                                                                    workflow.getProgress()
                                                                            .getStallReason(),
                                                                    clusterctl(
                                                                            "workflow resume",
                                                                            workflow.getId()),
                                                                    clusterctl(
                                                                            "workflow cancel",
                                                                            workflow.getId()))));
                    case Plan plan ->
                            plan.toBuilder()
                                    .clearWarnings()
                                    .addAllWarnings(
                                            plan.getWarningsList().stream()
                                                    .map(text ->
                                                            sentence(text, plan.getAdviceList()))
                                                    .toList());
                    case WorkflowError error ->
                            error.toBuilder()
                                    .setText(sentence(error.getText(), error.getAdviceList()))
                                    .setNextCommand(
                                            sentence(error.getNextCommand(), error.getAdviceList()))
                                    .clearCommandLines()
                                    .addAllCommandLines(
                                            AdviceCodec.decode(
                                                            error.getNextCommand(),
                                                            error.getAdviceList())
                                                    .commands()
                                                    .stream()
                                                    .map(remedies::sentence)
                                                    .distinct()
                                                    .toList());
                    case ClusterStatus status ->
                            status.toBuilder()
                                    .setUpkeep(
                                            sentence(status.getUpkeep(), status.getAdviceList()));
                    default -> withParts;
                };
        return completed.build();
    }

    private Object completeParts(Object value) {
        return value instanceof List<?> list
                ? list.stream().map(this::completeParts).toList()
                : complete((Message) value);
    }

    private String sentence(String text, List<String> encoded) {
        return remedies.sentence(AdviceCodec.decode(text, encoded));
    }

    /// For a field that is only text, much of it a user's, and can advise only these commands.
    private String completing(String text, AdvisedCommand... commands) {
        String completed = text;
        for (AdvisedCommand command : commands) {
            completed = completed.replace(command.text(), remedies.sentence(command));
        }
        return completed;
    }

    /// A standby's follower sends the same report to both clusters, so the checked one need not be its own.
    private Remedies ofFollower() {
        return new Remedies(
                new Route(Map.of("--seed", OWN_SEED), true),
                new Route(Map.of("--seed", OTHER_SEED), true),
                remedies.commands(),
                List::of,
                Optional::empty,
                UnaryOperator.identity());
    }

    private Finding.Builder completeFinding(Finding finding) {
        // The evidence of these findings quotes a follower. The first word of the object is the
        // name of its service.
        boolean reported =
                finding.getId().equals("FOLLOWER_FAILING")
                        && !finding.getObject().startsWith("archive");
        boolean quoted = reported || finding.getId().startsWith("STANDBY");
        List<String> encoded = finding.getAdviceList();
        String evidence =
                (quoted ? ofFollower() : remedies)
                        .sentence(AdviceCodec.decode(finding.getEvidence(), encoded));
        String note =
                (reported ? ofFollower() : remedies)
                        .sentence(AdviceCodec.decode(finding.getNote(), encoded));
        if (Stream.of(OWN_SEED, OTHER_SEED).anyMatch((evidence + note)::contains)) {
            note +=
                    (note.isEmpty() ? "" : "; ")
                            + OWN_SEED
                            + " is that follower's own cluster, and "
                            + OTHER_SEED
                            + " the other one";
        }
        Finding.Builder completed = finding.toBuilder().setEvidence(evidence);
        List<String> given = finding.getRemedyArgumentsList();
        if (given.size() > 1 && given.getFirst().equals(Advice.PROGRAM)) {
            AdvisedCommand command = Remedies.command(given);
            List<String> words = remedies.words(command);
            completed
                    .clearRemedyArguments()
                    .addAllRemedyArguments(words)
                    .setRemedy(ShellWords.line(words));
            if (remedies.lacksLogin(command)) {
                note +=
                        (note.isEmpty() ? "" : "; ")
                                + "add --password-file and --node-tls-ca if the nodes need them";
            }
        }
        return completed.setNote(note);
    }
}
