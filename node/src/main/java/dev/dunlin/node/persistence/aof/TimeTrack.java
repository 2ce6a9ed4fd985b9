// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import dev.dunlin.node.replication.log.StoredTime;

/// Works out the [StoredTime] of an append-only file while it is read, from its lines `#TIME:<Unix milliseconds>`.
///
/// An earlier release appends commands without such lines. It begins with a [HistoryMark] or with a new file, so both end an earlier time.
///
/// Thread: the one that reads the files.
public final class TimeTrack {
    static final String PREFIX = "#TIME:";

    private StoredTime time = StoredTime.UNKNOWN;

    /// {@return the line, with its end}
    static String line(long unixMs) {
        return PREFIX + unixMs + "\r\n";
    }

    /// Takes over what the base says of itself.
    public void base(StoredTime stored) {
        time = stored;
    }

    /// The next file has so many bytes of commands and annotations.
    public void beginFile(long bytes) {
        if (bytes > 0) {
            time = StoredTime.UNKNOWN;
        }
    }

    public void annotation(String text) {
        if (text.startsWith(PREFIX)) {
            time = StoredTime.parse(text.substring(PREFIX.length()).strip());
        } else if (text.startsWith(HistoryMark.PREFIX)) {
            time = StoredTime.UNKNOWN;
        }
    }

    public StoredTime time() {
        return time;
    }
}
