// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.traffic;

import dev.dunlin.chaos.history.Event;
import java.util.List;

/// Sends requests and records them in the history.
public interface KeyClient extends AutoCloseable {
    /// The workload of [#write] and [#read].
    String KEYS = "keys";

    Answer send(Request request);

    /// Writes a value that is unique for its key.
    default Answer write(String key, String value) {
        return send(set(key, value));
    }

    default Answer read(String key) {
        return send(get(key));
    }

    static Request set(String key, String value) {
        return new Request(KEYS, Event.WRITE, key, value, List.of(List.of("SET", key, value)));
    }

    static Request get(String key) {
        return new Request(KEYS, Event.READ, key, "", List.of(List.of("GET", key)));
    }

    @Override
    void close();
}
