// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.controlplane.access.Caller;
import io.grpc.Grpc;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// One call and who made it.
///
/// @param method such as `NodeService/Add`
/// @param certificate the subject of the caller's certificate, empty without one
record CallInfo(String method, Caller caller, String address, String certificate) {
    private static final String IN_PROCESS = "in-process";

    static CallInfo of(ServerCall<?, ?> call, Caller caller) {
        return new CallInfo(
                shortName(call.getMethodDescriptor()),
                caller,
                address(call).map(Hosts::text).orElse(IN_PROCESS),
                subject(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION)));
    }

    static String shortName(MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        return name.substring(name.lastIndexOf('.') + 1);
    }

    private static Optional<InetAddress> address(ServerCall<?, ?> call) {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
                        instanceof InetSocketAddress peer
                ? Optional.of(peer.getAddress())
                : Optional.empty();
    }

    private static String subject(@Nullable SSLSession session) {
        try {
            return session == null ? "" : session.getPeerPrincipal().getName();
        } catch (SSLPeerUnverifiedException _) {
            return "";
        }
    }

    /// {@return who has made the call, for people}
    String who() {
        return address.equals(IN_PROCESS)
                ? System.getProperty("user.name", "") + " with --seed"
                : caller.name() + " from " + address;
    }

    /// {@return the fields of a line in the log}
    @Override
    public String toString() {
        return "method=%s caller=%s role=%s from=%s"
                        .formatted(method, caller.name(), caller.role().word(), address)
                + (certificate.isEmpty()
                        ? ""
                        : " certificate=\"" + certificate.replaceAll("[\\p{Cntrl}\"]", "?") + "\"");
    }
}
