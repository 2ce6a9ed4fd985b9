// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import dev.dunlin.benchmarks.scale.data.Request;
import dev.dunlin.benchmarks.server.ControlClient;
import java.io.IOException;
import java.util.List;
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

    /// Records that all replies of a round have arrived.
    ///
    /// @param numbers the first four bytes of each bulk string, if the load takes jobs
    default void delivered(List<Integer> numbers) {}

    /// {@return how many jobs have left their list, and have reached no worker}
    ///
    /// @throws IOException if a job was delivered twice, or is still in the list
    default int countLost(ControlClient server) throws IOException {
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
