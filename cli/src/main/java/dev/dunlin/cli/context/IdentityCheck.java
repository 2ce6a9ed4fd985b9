// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.context;

import dev.dunlin.backup.ClusterTag;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ClusterLabel;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.base.Terminal;
import dev.dunlin.controlplane.v1.ClusterServiceGrpc;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.GetStatusRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Compares a control plane's cluster with that of a context, before the first call. A call throws [CliException] if they differ.
///
/// While the id cannot be read, calls that only read still pass. They are needed most when no node answers.
///
/// Thread: any.
public final class IdentityCheck implements ClientInterceptor {
    private static final Pattern READS =
            Pattern.compile(".*/(Get|List|Read|Find|Watch)\\w*|.*\\.CheckService/Run");

    private final Context context;
    private final Terminal terminal;
    private final Consumer<ClusterStatus> onConfirmed;
    private volatile boolean asked;
    private volatile boolean confirmed;

    /// @param onConfirmed gets the status that has shown the context's id
    public IdentityCheck(Context context, Terminal terminal, Consumer<ClusterStatus> onConfirmed) {
        this.onConfirmed = onConfirmed;
        this.context = context;
        this.terminal = terminal;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        boolean reads = READS.matcher(method.getFullMethodName()).matches();
        if (confirmed || context.clusterId().isEmpty() || (asked && reads)) {
            return next.newCall(method, options);
        }
        long beganNs = System.nanoTime();
        try {
            ClusterStatus status =
                    ClientCalls.blockingUnaryCall(
                            next,
                            ClusterServiceGrpc.getGetStatusMethod(),
                            CallOptions.DEFAULT.withDeadline(options.getDeadline()),
                            GetStatusRequest.getDefaultInstance());
            compare(ClusterLabel.tag(status.getCluster()), reads);
            if (confirmed) {
                onConfirmed.accept(status);
            }
        } catch (StatusRuntimeException e) {
            if (!reads) {
                throw e;
            }
        }
        asked = true;
        Deadline deadline = options.getDeadline();
        return next.newCall(
                method,
                deadline == null
                        ? options
                        : options.withDeadline(
                                deadline.offset(
                                        System.nanoTime() - beganNs, TimeUnit.NANOSECONDS)));
    }

    private void compare(ClusterTag found, boolean reads) {
        confirmed = found.id().equals(context.clusterId());
        if (confirmed) {
            return;
        }
        String text =
                "the context "
                        + context.name()
                        + " is for the cluster "
                        + new ClusterTag(context.clusterId(), "").label()
                        + ", but its address leads to "
                        + (found.isKnown()
                                ? "another cluster, " + found.label()
                                : "nodes without a cluster id");
        if (found.isKnown() || !reads) {
            throw new CliException(
                    ExitCode.PRECONDITION,
                    text,
                    "nothing was changed",
                    "check the address; if the cluster was built again: "
                            + context.setCommand("--replace"));
        }
        terminal.note("warning: " + text);
    }
}
