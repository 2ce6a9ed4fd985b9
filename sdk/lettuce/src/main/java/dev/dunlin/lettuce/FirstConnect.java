// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisCommandInterruptedException;
import io.lettuce.core.RedisConnectionException;
import java.security.cert.CertificateException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lets an application start during a failover or a restart. Thread: the caller's.
final class FirstConnect {
    private static final long PAUSE_MS = 200;
    private static final int MAX_CAUSES = 16;

    private FirstConnect() {}

    static <T> T retry(Supplier<T> connect) {
        long deadlineNs = System.nanoTime() + Preset.RETRY_FOR.toNanos();
        while (true) {
            try {
                return connect.get();
            } catch (RedisConnectionException e) {
                if (isRefusal(e, MAX_CAUSES) || System.nanoTime() - deadlineNs >= 0) {
                    throw e;
                }
            }
            try {
                Thread.sleep(PAUSE_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new RedisCommandInterruptedException(e);
            }
        }
    }

    /// {@return whether a wrong login or certificate is among the causes, which waiting does not fix}
    private static boolean isRefusal(@Nullable Throwable failure, int depth) {
        if (failure == null || depth == 0) {
            return false;
        }
        if (failure instanceof RedisCommandExecutionException) {
            return !VerdictRules.isTemporary(String.valueOf(failure.getMessage()));
        }
        return failure instanceof CertificateException
                || isRefusal(failure.getCause(), depth - 1)
                || Stream.of(failure.getSuppressed()).anyMatch(each -> isRefusal(each, depth - 1));
    }
}
