// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import dev.dunlin.benchmarks.scale.data.Request;
import java.util.stream.Stream;

/// The data and the requests of one load. All its keys are in the first slot.
///
/// A round may be sent again after a redirect, so its writes must have the same effect twice.
///
/// Thread: any. The clients of a load share it.
interface Workload {
    /// {@return the commands that create the data}
    Stream<Request> create();

    /// {@return what a client sends before it reads}
    Stream<Request> requests(int client, int round);

    /// {@return the length of all bulk strings in the replies to one round}
    default long replyBytes(int client) {
        return 0;
    }

    /// {@return writes that leave the data as if this client had been served}
    default Stream<Request> complete(int client) {
        return Stream.empty();
    }

    /// {@return commands that read all data after the last round, with their replies}
    Stream<Request> read();

    int keys();
}
