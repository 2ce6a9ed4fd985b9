// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import dev.dunlin.base.cluster.Hosts;
import java.util.List;
import java.util.Optional;

/// Decides which address a node announces while `cluster-announce-ip` is a host name, and when to look that name up again.
///
/// The node cannot know when the record changes, so it keeps asking. It asks more often after a start or a change, because DNS usually
/// follows a node that has moved only some seconds later.
///
/// Thread: the node's loop.
public final class AnnouncedIpRules {
    static final long SETTLED_INTERVAL_MS = 5000;

    public enum Outcome {
        UNCHANGED,
        MOVED,
        /// The name has had no address for [AnnouncedIp#PATIENCE_MS]. Reported once, until it has one again.
        UNRESOLVED
    }

    private String setting;
    private String ip;

    /// Whether [#ip] came from the current setting, and not from an earlier one.
    private boolean isOfSetting = true;

    private long changedMs;
    private long askedMs;
    private long foundMs;
    private boolean asking;
    private boolean reported;

    /// @param ip what `setting` has resolved to at the start
    public AnnouncedIpRules(String setting, String ip, long nowMs) {
        this.setting = setting;
        this.ip = ip;
        changedMs = nowMs;
        askedMs = nowMs;
        foundMs = nowMs;
    }

    /// {@return the address to announce; empty for the one that peers see}
    public String ip() {
        return ip;
    }

    /// Applies the value of `cluster-announce-ip`. Until a new name has an address, the previous address stays.
    public void configure(String value, long nowMs) {
        if (value.equals(setting)) {
            return;
        }
        setting = value;
        isOfSetting = AnnouncedIp.isPlain(value);
        if (isOfSetting) {
            ip = Hosts.canonical(value);
        }
        changedMs = nowMs;
        askedMs = nowMs - AnnouncedIp.RETRY_MS;
        foundMs = nowMs;
        reported = false;
    }

    /// {@return the name to look up now} The caller then owes one call of [#answered].
    public Optional<String> startLookup(long nowMs) {
        long intervalMs =
                nowMs - changedMs < AnnouncedIp.PATIENCE_MS
                        ? AnnouncedIp.RETRY_MS
                        : SETTLED_INTERVAL_MS;
        if (asking || nowMs - askedMs < intervalMs) {
            return Optional.empty();
        }
        askedMs = nowMs;
        asking = !AnnouncedIp.isPlain(setting);
        return asking ? Optional.of(setting) : Optional.empty();
    }

    /// @param ips in canonical form; empty if the lookup has failed
    public Outcome answered(String name, List<String> ips, long nowMs) {
        asking = false;
        if (!name.equals(setting)) {
            return Outcome.UNCHANGED;
        }
        // Machines often resolve their own name to loopback while DNS is down, and nobody else
        // could reach the node there.
        List<String> usable =
                isOfSetting && !Hosts.isLoopback(ip)
                        ? ips.stream().filter(each -> !Hosts.isLoopback(each)).toList()
                        : ips;
        if (usable.isEmpty()) {
            if (reported || nowMs - foundMs < AnnouncedIp.PATIENCE_MS) {
                return Outcome.UNCHANGED;
            }
            reported = true;
            return Outcome.UNRESOLVED;
        }
        isOfSetting = true;
        foundMs = nowMs;
        reported = false;
        // A name with several addresses may list them in another order each time.
        if (usable.contains(ip)) {
            return Outcome.UNCHANGED;
        }
        ip = usable.getFirst();
        changedMs = nowMs;
        return Outcome.MOVED;
    }
}
