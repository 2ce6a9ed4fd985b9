// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

import dev.dunlin.base.advice.Advice;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;

/// The progress of a backup, restore or import, for display.
///
/// Thread: any.
public final class Progress {
    /// A part of the work.
    ///
    /// @param total what `done` will reach, in a unit of the phase's choice; 0 when that is not
    ///     known
    public record Phase(String name, long total, long beganNs, LongAdder done, LongAdder bytes) {
        Phase(String name, long total) {
            this(name, total, System.nanoTime(), new LongAdder(), new LongAdder());
        }

        /// Counts in a phase whose unit is the byte.
        public void addBytes(long count) {
            done.add(count);
            bytes.add(count);
        }
    }

    private final Consumer<Advice> notes;
    private final Notices notices = new Notices(this);
    private volatile Phase phase = new Phase("connecting", 0);
    private volatile String detail = "";

    /// @param notes receives lines that the user must not miss
    public Progress(Consumer<String> notes) {
        this(notes, Advice::text);
    }

    /// @param sentence adds the connection options to the commands in a line
    public Progress(Consumer<String> notes, Function<Advice, String> sentence) {
        this.notes = line -> notes.accept(sentence.apply(line));
    }

    public Phase begin(String name, long total) {
        detail = "";
        phase = new Phase(name, total);
        return phase;
    }

    public Phase phase() {
        return phase;
    }

    /// {@return a few words about the present phase, or none}
    public String detail() {
        return detail;
    }

    public void detail(String text) {
        detail = text;
    }

    public Notices notices() {
        return notices;
    }

    public void note(String line) {
        note(Advice.of(line));
    }

    public void note(Advice line) {
        notes.accept(line);
    }
}
