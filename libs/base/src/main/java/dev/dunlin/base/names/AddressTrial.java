// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.names;

import java.net.ConnectException;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Tries the addresses of one name in turn. The first is not enough, because the JDK puts IPv4 first even on a machine that has only
/// IPv6, and because a server may listen on only one of them. Pure.
///
/// Thread: one at a time.
public final class AddressTrial {
    /// Of each of IPv4 and IPv6, so that many of one kind do not hide the other.
    private static final int ADDRESSES_MAX = 4;

    private final List<InetAddress> addresses;
    private final int timeoutMs;
    private int tried;
    private @Nullable Throwable failure;

    /// @param found at least one
    /// @param timeoutMs for all of them together; positive
    public AddressTrial(List<InetAddress> found, int timeoutMs) {
        addresses =
                found.stream()
                        .filter(address ->
                                found.stream()
                                        .filter(other -> other.getClass() == address.getClass())
                                        .limit(ADDRESSES_MAX)
                                        .anyMatch(address::equals))
                        .distinct()
                        .toList();
        this.timeoutMs = Math.max(1, timeoutMs / addresses.size());
    }

    public boolean hasNext() {
        return tried < addresses.size();
    }

    public InetAddress next() {
        return addresses.get(tried++);
    }

    /// {@return how long the connection to one address may take}
    public int timeoutMs() {
        return timeoutMs;
    }

    /// Takes the reason why the last address has failed.
    public void failed(Throwable cause) {
        if (failure == null
                || (cause instanceof ConnectException && !(failure instanceof ConnectException))) {
            failure = cause;
        }
    }

    /// {@return the reason to report} A refusal says more about the server than a missing route to its other address.
    public Throwable failure() {
        return Objects.requireNonNull(failure);
    }
}
