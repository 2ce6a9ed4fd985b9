// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.services;

import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.resp.RespError;
import java.util.Collection;

/// Ends the node, for SHUTDOWN.
///
/// Thread: called on the node's loop.
public interface Shutdown {
    /// The error reply to a SHUTDOWN that has failed or was aborted.
    RespError NOT_POSSIBLE = RespError.of("ERR Errors trying to SHUTDOWN. Check logs.");

    /// Whether to save the data set before the node ends.
    enum Save {
        /// Only if there are save points.
        IF_CONFIGURED,
        YES,
        NO
    }

    /// How the node should end.
    ///
    /// @param now whether the node ends without waiting for its replicas
    /// @param force whether it ends even if the data set cannot be saved
    /// @param failover whether a primary hands its slots to a replica first, even if `auto-failover-on-shutdown` is off
    record Manner(Save save, boolean now, boolean force, boolean failover) {
        /// {@return what these words of SHUTDOWN ask for}
        public static Manner of(Collection<String> words) {
            return new Manner(
                    words.contains("save")
                            ? Save.YES
                            : words.contains("nosave") ? Save.NO : Save.IF_CONFIGURED,
                    words.contains("now"),
                    words.contains("force"),
                    words.contains("failover"));
        }
    }

    /// Begins to shut the node down. It waits until the replicas have received the whole log, but not longer than
    /// `shutdown-timeout`, and then saves the data set. `manner` can change both.
    ///
    /// @param client the client that sent SHUTDOWN; the caller has blocked it, and it gets a reply only if the node does not end
    void begin(Client client, Manner manner, long steadyMs);

    /// Same as [#begin], but in the middle of a script: stops the script first.
    void beginAfterScript(Client client, Manner manner);

    /// {@return whether a shutdown has waited long enough for the running script, which must stop now}
    ///
    /// @param losesWork whether the script has written or is part of a transaction; it gets more time then
    boolean stopsScript(boolean losesWork);

    /// Ends the node in the middle of a script that has written. None of its writes reach a client, a file or a replica.
    void endWithoutSaving();

    /// Aborts the shutdown.
    ///
    /// @return whether one was under way
    boolean abort();

    /// {@return how many milliseconds a shutdown that is under way may still wait for replicas}
    long leftMs(long steadyMs);

    /// {@return whether the node is shutting down}
    boolean isUnderWay();

    /// Forgets a client that was waiting for the end and has disconnected.
    void forget(Client client);
}
