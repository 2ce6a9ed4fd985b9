// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.console;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.dunlin.controlplane.v1.ErrorDetail;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.grpc.protobuf.ProtoUtils;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.ssl.SslHandler;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A gRPC call whose transport is one HTTP request with JSON. The service and its interceptors cannot tell the difference.
///
/// Thread: any. The service's listener is called on `executor`, one event at a time. The response is written on the channel's loop.
final class GatewayCall<Q, R> extends ServerCall<Q, R> {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayCall.class);
    private static final Metadata.Key<ErrorDetail> DETAIL =
            Metadata.Key.of(
                    "dunlin-error-bin",
                    ProtoUtils.metadataMarshaller(ErrorDetail.getDefaultInstance()));

    private final ServerMethodDefinition<Q, R> method;
    private final Channel channel;
    private final Attributes attributes;
    private final Executor executor;
    private final ServerStreamTracer tracer;
    private final SynchronizationContext events =
            new SynchronizationContext((_, error) -> fail(error));
    private final AtomicBoolean ended = new AtomicBoolean();
    private final AtomicInteger linesQueued = new AtomicInteger();
    private volatile ServerCall.Listener<Q> listener = new ServerCall.Listener<>() {};
    private volatile boolean cancelled;
    private volatile String reply = "";

    // Only the channel's loop uses these two.
    private boolean streaming;
    private boolean answered;

    GatewayCall(
            ServerMethodDefinition<Q, R> method,
            Channel channel,
            Executor executor,
            ServerStreamTracer tracer) {
        this.method = method;
        this.channel = channel;
        this.executor = executor;
        this.tracer = tracer;
        var known =
                Attributes.newBuilder()
                        .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, channel.remoteAddress());
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls != null) {
            known.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession());
        }
        attributes = known.build();
    }

    /// Starts the call. `body` is parsed only if the caller has the role for the call.
    void start(Metadata headers, String body) {
        tracer.serverCallStarted(new TracedCall<>(getMethodDescriptor(), attributes));
        fire(() -> {
            listener = method.getServerCallHandler().startCall(this, headers);
            if (ended.get()) {
                return;
            }
            try {
                listener.onMessage(parse(body));
                listener.onHalfClose();
            } catch (InvalidProtocolBufferException e) {
                close(
                        Status.INVALID_ARGUMENT.withDescription(
                                "the request is not valid: " + e.getMessage()),
                        new Metadata());
            }
        });
    }

    private Q parse(String body) throws InvalidProtocolBufferException {
        var marshaller =
                (MethodDescriptor.PrototypeMarshaller<Q>)
                        getMethodDescriptor().getRequestMarshaller();
        Message.Builder request =
                ((Message) Objects.requireNonNull(marshaller.getMessagePrototype()))
                        .newBuilderForType();
        JsonFormat.parser().merge(body.isBlank() ? "{}" : body, request);
        return marshaller.getMessageClass().cast(request.build());
    }

    private void fire(Runnable event) {
        events.executeLater(event);
        try {
            executor.execute(events::drain);
        } catch (RejectedExecutionException _) {
            // The control plane is stopping.
            var _ = channel.close();
        }
    }

    private void fail(Throwable error) {
        LOG.error("call from the console failed", error);
        close(Status.INTERNAL.withDescription("see the control plane's log"), new Metadata());
    }

    /// {@return whether the whole response has been written} Call it on the channel's loop.
    boolean isAnswered() {
        return answered;
    }

    /// Sends an empty line in a quiet stream, also before its first message, so that readers and proxies know that it is alive. Call it on the
    /// channel's loop.
    void onIdle() {
        if (!getMethodDescriptor().getType().serverSendsOneMessage()) {
            beginStream();
            Responses.chunk(channel, "\n");
        }
    }

    void onWritable() {
        fire(() -> listener.onReady());
    }

    void onDisconnected() {
        if (ended.compareAndSet(false, true)) {
            cancelled = true;
            tracer.streamClosed(Status.CANCELLED);
            fire(() -> listener.onCancel());
        }
    }

    @Override
    public void request(int messages) {
        // The only message has arrived with the request.
    }

    @Override
    public void sendHeaders(Metadata headers) {
        // No service sets any.
    }

    @Override
    public void sendMessage(R message) {
        String json = Responses.json((Message) message);
        if (getMethodDescriptor().getType().serverSendsOneMessage()) {
            reply = json;
            return;
        }
        linesQueued.incrementAndGet();
        channel.eventLoop()
                .execute(() -> {
                    if (!answered) {
                        beginStream();
                        Responses.chunk(channel, "{\"result\":" + json + "}\n");
                    }
                    linesQueued.decrementAndGet();
                    onWritable();
                });
    }

    private void beginStream() {
        if (!streaming) {
            streaming = true;
            Responses.beginStream(channel);
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (ended.compareAndSet(false, true)) {
            tracer.streamClosed(status);
            channel.eventLoop().execute(() -> finish(status, trailers));
            fire(() -> listener.onComplete());
        }
    }

    private void finish(Status status, Metadata trailers) {
        answered = true;
        if (status.isOk() && getMethodDescriptor().getType().serverSendsOneMessage()) {
            Responses.whole(channel, HttpResponseStatus.OK, "application/json", reply + "\n");
        } else if (status.isOk()) {
            beginStream();
            Responses.endStream(channel);
        } else if (streaming) {
            Responses.chunk(channel, errorLine(status, trailers));
            Responses.endStream(channel);
        } else {
            Responses.whole(
                    channel,
                    Responses.statusOf(status.getCode()),
                    "application/json",
                    errorLine(status, trailers));
        }
    }

    private static String errorLine(Status status, Metadata trailers) {
        ErrorDetail detail = trailers.get(DETAIL);
        return Responses.errorLine(
                detail != null
                        ? detail
                        : ErrorDetail.newBuilder()
                                .setCode(status.getCode().name())
                                .setText(Objects.toString(status.getDescription(), ""))
                                .build());
    }

    @Override
    public boolean isReady() {
        return linesQueued.get() == 0 && channel.isWritable();
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return method.getMethodDescriptor();
    }
}
