// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import java.util.HashMap;
import java.util.Map;

/// When something has happened, and how the control plane knows that.
///
/// @param ofPoll whether no node has reported a time, so that it may have happened earlier
record EventTime(long unixMs, boolean ofPoll) {
    private static final String SOURCE = "timeSource";
    private static final String POLL = "poll";

    static EventTime reported(long unixMs) {
        return new EventTime(unixMs, false);
    }

    static EventTime polled(long unixMs) {
        return new EventTime(unixMs, true);
    }

    static EventTime of(Event event) {
        return new EventTime(event.unixMs(), POLL.equals(event.details().get(SOURCE)));
    }

    /// Keeps an effect after its cause, whose time may come from another source.
    EventTime notBefore(long earliestMs) {
        return new EventTime(Math.max(unixMs, earliestMs), ofPoll);
    }

    /// {@return an event at this time, which says so if it is only that of a poll}
    Event event(Event.Kind kind, String object, String text, Map<String, String> details) {
        if (!ofPoll) {
            return new Event(unixMs, kind, object, text, details);
        }
        var all = new HashMap<>(details);
        all.put(SOURCE, POLL);
        return new Event(unixMs, kind, object, text + " (time of the poll)", all);
    }
}
