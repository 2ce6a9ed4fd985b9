// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.remedy;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.dunlin.controlplane.v1.Event;
import dev.dunlin.controlplane.v1.Finding;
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
import java.util.Set;

/// Completes the advice in every reply of a control plane, before a command sees it.
public record ReplyRemedies(Remedies remedies) implements ClientInterceptor {
    /// Other fields may have a user's text, such as a key or a reason.
    private static final Set<String> ADVICE_FIELDS =
            Set.of("next_command", "state_now", "warnings", "upkeep", "stall_reason");

    /// In an event, the user's text follows.
    private static final String REASON = "; reason: ";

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
        if (!message.toByteString().toStringUtf8().contains("clusterctl")) {
            return message;
        }
        if (message instanceof Finding finding) {
            return completeFinding(finding);
        }
        if (message instanceof Event event) {
            String[] parts = event.getText().split(REASON, 2);
            parts[0] = remedies.inText(parts[0]);
            return event.toBuilder().setText(String.join(REASON, parts)).build();
        }
        Message.Builder completed = message.toBuilder();
        message.getAllFields()
                .forEach((field, value) -> completed.setField(field, completeField(field, value)));
        return completed.build();
    }

    private Object completeField(FieldDescriptor field, Object value) {
        return switch (value) {
            case Message part -> complete(part);
            case List<?> list -> list.stream().map(item -> completeField(field, item)).toList();
            case String text when ADVICE_FIELDS.contains(field.getName()) -> remedies.inText(text);
            default -> value;
        };
    }

    /// A standby's follower sends the same report to both clusters, so the checked one need not be its own.
    private Remedies ofFollower() {
        return new Remedies(
                new Route(Map.of("--seed", "FOLLOWER_SEED"), true),
                new Route(Map.of("--seed", "FOLLOWER_FROM"), true),
                remedies.commands(),
                List::of);
    }

    private Finding completeFinding(Finding finding) {
        List<String> words = remedies.inArguments(finding.getRemedyArgumentsList());
        boolean reported = finding.getObject().startsWith("standby follower");
        boolean quoted =
                finding.getId().startsWith("STANDBY")
                        && finding.getEvidence().contains("its follower");
        String evidence =
                (reported || quoted ? ofFollower() : remedies).inText(finding.getEvidence());
        String note = (reported ? ofFollower() : remedies).inText(finding.getNote());
        if ((evidence + note).contains("--seed FOLLOWER_")) {
            note +=
                    (note.isEmpty() ? "" : "; ")
                            + "FOLLOWER_SEED is that follower's own cluster, and FOLLOWER_FROM the other one";
        }
        if (remedies.lacksLogin(words)) {
            note +=
                    (note.isEmpty() ? "" : "; ")
                            + "add --password-file and --node-tls-ca if the nodes need them";
        }
        return finding.toBuilder()
                .clearRemedyArguments()
                .addAllRemedyArguments(words)
                // Control planes of earlier releases send no arguments.
                .setRemedy(
                        words.isEmpty()
                                ? remedies.inText(finding.getRemedy())
                                : ShellWords.line(words))
                .setEvidence(evidence)
                .setNote(note)
                .build();
    }
}
