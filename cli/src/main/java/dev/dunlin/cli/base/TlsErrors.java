// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.base;

import io.grpc.Status;
import io.netty.handler.ssl.NotSslRecordException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Recognises the failures of a connection that come from TLS, or from its absence.
final class TlsErrors {
    private TlsErrors() {}

    /// {@return the error for the user, empty if TLS has nothing to do with it}
    static Optional<CliException> explain(String server, Status status, boolean tls) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return Optional.empty();
        }
        Throwable cause = status.getCause();
        String who = "the control plane at " + server;
        if (has(cause, NotSslRecordException.class)) {
            return error(
                    ExitCode.UNREACHABLE,
                    who + " does not speak TLS",
                    "leave out the --tls options and DUNLIN_TLS_ variables, or start it with --tls-cert");
        }
        if (has(cause, CertPathBuilderException.class)
                || has(cause, CertPathValidatorException.class)) {
            return error(
                    ExitCode.DENIED,
                    who + " has a certificate that is not trusted: " + rootText(cause),
                    "give its CA certificate with --tls-ca FILE; renew the certificate if it has expired");
        }
        if (has(cause, CertificateException.class)) {
            return error(
                    ExitCode.DENIED,
                    who
                            + " has a certificate that is not valid for this connection: "
                            + rootText(cause),
                    "add --tls-server-name NAME with a name that the certificate has");
        }
        String text = (status.getDescription() + " " + rootText(cause)).toLowerCase(Locale.ROOT);
        String certificate =
                "give a certificate that it trusts with --tls-cert FILE --tls-key FILE";
        if (text.contains("received fatal alert")) {
            return error(
                    ExitCode.DENIED,
                    who + " refuses the connection: " + rootText(cause),
                    certificate);
        }
        if (has(cause, ClosedChannelException.class)
                || Stream.of("closed", "reset", "broken pipe").anyMatch(text::contains)) {
            return error(
                    ExitCode.UNREACHABLE,
                    "no control plane answers at " + server + ": the connection was closed",
                    tls
                            ? "if it runs and requires a client certificate, " + certificate
                            : "if it runs and uses TLS, add --tls-ca FILE; otherwise check whether another program has that port");
        }
        return Optional.empty();
    }

    private static Optional<CliException> error(ExitCode code, String what, String next) {
        return Optional.of(new CliException(code, what, "", next));
    }

    private static boolean has(@Nullable Throwable error, Class<? extends Throwable> kind) {
        return error != null && (kind.isInstance(error) || has(error.getCause(), kind));
    }

    private static String rootText(@Nullable Throwable error) {
        if (error == null) {
            return "";
        }
        return error.getCause() == null
                ? String.valueOf(error.getMessage())
                : rootText(error.getCause());
    }
}
