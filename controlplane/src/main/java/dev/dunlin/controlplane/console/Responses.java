// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.dunlin.controlplane.v1.ErrorDetail;
import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AttributeKey;
import java.util.Objects;

/// Writes HTTP responses. Each has the headers that restrict a browser.
final class Responses {
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
                    + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer()
                    .alwaysPrintFieldsWithNoPresence()
                    .omittingInsignificantWhitespace();

    /// The HTTP version of the request that a connection is answering.
    static final AttributeKey<HttpVersion> CLIENT_VERSION = AttributeKey.valueOf("client-version");

    private Responses() {}

    static String json(Message message) {
        try {
            return PRINTER.print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the API has no messages of unknown type", e);
        }
    }

    static void whole(Channel channel, HttpResponseStatus status, String type, String body) {
        var _ = channel.writeAndFlush(response(status, type, body));
    }

    private static HttpResponse response(HttpResponseStatus status, String type, String body) {
        var response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body.getBytes(UTF_8)));
        HttpUtil.setContentLength(response, response.content().readableBytes());
        return withHeaders(response, type);
    }

    static void error(Channel channel, HttpResponseStatus status, String code, String text) {
        var _ = channel.writeAndFlush(errorResponse(status, code, text));
    }

    static void wrongMethod(Channel channel, String allowed, String text) {
        HttpResponse response =
                errorResponse(HttpResponseStatus.METHOD_NOT_ALLOWED, "INVALID", text);
        response.headers().set("allow", allowed);
        var _ = channel.writeAndFlush(response);
    }

    private static HttpResponse errorResponse(HttpResponseStatus status, String code, String text) {
        ErrorDetail detail =
                ErrorDetail.newBuilder()
                        .setCode(code)
                        .setText(text)
                        .setStateNow("nothing was changed")
                        .build();
        return response(status, "application/json", errorLine(detail));
    }

    static String errorLine(ErrorDetail detail) {
        return "{\"error\":" + json(detail) + "}\n";
    }

    /// An HTTP/1.0 client knows no chunks. Its stream ends when the connection is closed.
    static void beginStream(Channel channel) {
        HttpVersion version =
                Objects.requireNonNullElse(
                        channel.attr(CLIENT_VERSION).get(), HttpVersion.HTTP_1_1);
        var response = new DefaultHttpResponse(version, HttpResponseStatus.OK);
        HttpUtil.setTransferEncodingChunked(response, version.equals(HttpVersion.HTTP_1_1));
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
