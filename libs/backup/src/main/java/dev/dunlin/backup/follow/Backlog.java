// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.follow;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.server.TrackingLink;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import java.io.Closeable;
import java.io.IOException;

/// What one shard has announced since the present round began. A round takes all of it at once, so a later announcement always waits for
/// the next round, even if this one has not yet copied the name.
///
/// Thread: that of the [TrackingLink] adds, and any other takes.
public final class Backlog implements TrackingLink.Listener, Closeable {
    /// The work of one round.
    ///
    /// @param flushed whether any database was emptied
    /// @param overflowed whether names are missing, because there was no room for them
    record Changes(NameSet names, boolean flushed, boolean overflowed) implements Closeable {
        @Override
        public void close() throws IOException {
            names.close();
        }
    }

    private final SlotSet slots;
    private final NameSet.Storage storage;
    private NameSet names;
    private boolean flushed;
    private boolean overflowed;
    private boolean closed;
    private long announcements;

    public Backlog(SlotSet slots, NameSet.Storage storage) {
        this.slots = slots;
        this.storage = storage;
        this.names = new NameSet(storage);
    }

    /// A node also announces the keys of a slot that it is importing.
    @Override
    public synchronized void changed(String key) throws IOException {
        announcements++;
        if (!closed && slots.contains(Slot.ofKey(key.getBytes(ISO_8859_1))) && !names.add(key)) {
            overflowed = true;
        }
    }

    @Override
    public synchronized void flushed() {
        announcements++;
        flushed = true;
    }

    public synchronized long size() {
        return names.size();
    }

    /// {@return how many there have been, including repeated ones}
    synchronized long announcements() {
        return announcements;
    }

    /// {@return whether this name may have been announced}
    synchronized boolean mayHave(String name) throws IOException {
        return overflowed || names.contains(name);
    }

    /// {@return all that it has, which the caller closes}
    synchronized Changes take() {
        var taken = new Changes(names, flushed, overflowed);
        names = new NameSet(storage);
        flushed = false;
        overflowed = false;
        return taken;
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        names.close();
    }
}
