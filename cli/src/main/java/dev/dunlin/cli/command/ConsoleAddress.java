// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.cli.base.Connection;
import dev.dunlin.controlplane.v1.ConsoleServiceGrpc;
import dev.dunlin.controlplane.v1.GetSessionRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;

/// Finds the web console of a local cluster.
final class ConsoleAddress {
    private ConsoleAddress() {}

    /// {@return its URL; empty if the running control plane has no console}
    static Optional<String> of(Connection connection) {
        return connection.call(ConsoleAddress::ask);
    }

    private static Optional<String> ask(Connection connection) {
        try {
            int port =
                    ConsoleServiceGrpc.newBlockingStub(connection.channel())
                            .withDeadlineAfter(Duration.ofSeconds(30))
                            .getSession(GetSessionRequest.getDefaultInstance())
                            .getPort();
            return Optional.of("http://127.0.0.1:" + port);
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
