// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.dunlin.controlplane.v1.ErrorDetail;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;

/// Writes HTTP responses. Each has the headers that restrict a browser.
final class Responses {
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
                    + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer()
                    .alwaysPrintFieldsWithNoPresence()
                    .omittingInsignificantWhitespace();

    private Responses() {}

    static String json(Message message) {
        try {
            return PRINTER.print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the API has no messages of unknown type", e);
        }
    }

    static void whole(Channel channel, HttpResponseStatus status, String type, String body) {
        var response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body.getBytes(UTF_8)));
        HttpUtil.setContentLength(response, response.content().readableBytes());
        var _ = channel.writeAndFlush(withHeaders(response, type));
    }

    static void error(Channel channel, HttpResponseStatus status, String code, String text) {
        whole(
                channel,
                status,
                "application/json",
                errorLine(
                        ErrorDetail.newBuilder()
                                .setCode(code)
                                .setText(text)
                                .setStateNow("nothing was changed")
                                .build()));
    }

    static String errorLine(ErrorDetail detail) {
        return "{\"error\":" + json(detail) + "}\n";
    }

    static void beginStream(Channel channel) {
        var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        HttpUtil.setTransferEncodingChunked(response, true);
        // Otherwise nginx would collect the lines.
        response.headers().set("x-accel-buffering", "no");
        var _ = channel.writeAndFlush(withHeaders(response, "application/x-ndjson"));
    }

    static void chunk(Channel channel, String text) {
        var _ =
                channel.writeAndFlush(
                        new DefaultHttpContent(Unpooled.wrappedBuffer(text.getBytes(UTF_8))));
    }

    static void endStream(Channel channel) {
        var _ = channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
    }

    static HttpResponseStatus statusOf(Status.Code code) {
        return switch (code) {
            case INVALID_ARGUMENT -> HttpResponseStatus.BAD_REQUEST;
            case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
            case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
            case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
            case FAILED_PRECONDITION -> HttpResponseStatus.CONFLICT;
            case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
            default -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
        };
    }

    private static HttpResponse withHeaders(HttpResponse response, String type) {
        response.headers()
                .set("content-type", type)
                .set("content-security-policy", POLICY)
                .set("x-content-type-options", "nosniff")
                .set("cross-origin-resource-policy", "same-origin")
                .set("cross-origin-opener-policy", "same-origin")
                .set("referrer-policy", "same-origin")
                .set("cache-control", "no-store");
        if (response.status().equals(HttpResponseStatus.UNAUTHORIZED)) {
            response.headers().set("www-authenticate", "Bearer");
        }
        return response;
    }
}
