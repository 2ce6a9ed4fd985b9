// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.controlplane.access.AccessRules;
import dev.dunlin.controlplane.access.Caller;
import dev.dunlin.controlplane.access.Role;
import dev.dunlin.controlplane.workflow.plan.Plan;
import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.SocketAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Lets a call through only if its caller has the role for it. That is decided from the headers,
/// before the request is read.
///
/// Thread: any.
public final class AccessInterceptor implements ServerInterceptor {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final String BEARER = "Bearer ";
    private static final Context.Key<CallInfo> CALL_INFO = Context.key("visit");
    private static final Context.Key<Attributes> CONNECTION = Context.key("connection");

    private final AccessRules rules;
    private final Consumer<SocketAddress> admitted;
    private final Audit audit = new Audit();

    /// `admitted` receives the address of each caller who has a role.
    public AccessInterceptor(AccessRules rules, Consumer<SocketAddress> admitted) {
        this.admitted = admitted;
        this.rules = rules;
    }

    /// {@return the service with this interceptor in front of it}
    ///
    /// Throws `IllegalStateException` if one of its methods has no role.
    public ServerServiceDefinition guard(BindableService service) {
        var definition = service.bindService();
        for (var method : definition.getMethods()) {
            Role _ = NeededRoles.toCall(method.getMethodDescriptor().getFullMethodName());
        }
        return ServerInterceptors.intercept(definition, this);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Role needed = NeededRoles.toCall(call.getMethodDescriptor().getFullMethodName());
        String token = token(headers);
        CallInfo info;
        try {
            info = admit(call, token, needed);
        } catch (StatusRuntimeException e) {
            call.close(e.getStatus(), e.getTrailers());
            return new ServerCall.Listener<>() {};
        }
        SocketAddress peer = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        if (peer != null && info.caller().role() != Role.NONE) {
            admitted.accept(peer);
        }
        var watched =
                new SimpleForwardingServerCall<Q, R>(call) {
                    @Override
                    public void sendMessage(R reply) {
                        if (getMethodDescriptor().getType() == MethodType.SERVER_STREAMING) {
                            // A watch must not outlive its token.
                            CallInfo _ = admit(call, token, needed);
                        }
                        if (needed.includes(Role.OPERATOR)) {
                            audit.ordered(info, reply);
                        }
                        super.sendMessage(reply);
                    }
                };
        return Contexts.interceptCall(
                Context.current().withValues(CALL_INFO, info, CONNECTION, call.getAttributes()),
                watched,
                headers,
                next);
    }

    /// Throws the refusal unless the caller of the current call may steer workflows of this kind.
    void requireRoleFor(Plan.Kind kind) {
        require(CALL_INFO.get(), NeededRoles.toSteer(kind));
    }

    /// {@return the call that this thread serves}
    static CallInfo currentCall() {
        return CALL_INFO.get();
    }

    /// {@return the connection of the call that this thread serves}
    static Attributes currentConnection() {
        return CONNECTION.get();
    }

    AccessRules rules() {
        return rules;
    }

    private static @Nullable String token(Metadata headers) {
        String value = headers.get(AUTHORIZATION);
        return value != null && value.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? value.substring(BEARER.length()).strip()
                : null;
    }

    private CallInfo admit(ServerCall<?, ?> call, @Nullable String token, Role needed) {

        var info = CallInfo.of(call, rules.caller(token));
        if (info.caller().role() == Role.NONE && needed != Role.NONE) {
            audit.denied(info, needed);
            throw Replies.denial(Status.UNAUTHENTICATED, whyUnknown(token), advice(needed));
        }
        require(info, needed);
        return info;
    }

    private void require(CallInfo info, Role needed) {
        Caller caller = info.caller();
        if (!caller.role().includes(needed)) {
            audit.denied(info, needed);
            throw Replies.denial(
                    Status.PERMISSION_DENIED,
                    "this needs the role %s, but %s has the role %s"
                            .formatted(needed.word(), caller.name(), caller.role().word()),
                    advice(needed));
        }
    }

    private static String whyUnknown(@Nullable String token) {
        return token == null
                ? "the control plane requires a token"
                : "the control plane does not know this token";
    }

    private String advice(Role needed) {
        String give =
                "give a token of the role "
                        + needed.word()
                        + " with --token-file FILE or DUNLIN_TOKEN";
        return rules.ownFile().isEmpty()
                ? give
                : give
                        + "; the control plane's own is in "
                        + rules.ownFile()
                        + " on its machine, where its user and root need no option";
    }
}
