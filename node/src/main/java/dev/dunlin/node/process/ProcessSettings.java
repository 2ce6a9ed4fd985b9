// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import dev.dunlin.node.config.ProcessDirectives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import java.util.List;
import java.util.function.Consumer;

/// The directives that CONFIG SET changes for the whole process. Any node takes the command, and the others then show the new values
/// too.
///
/// Thread: any. Changes are made one at a time; nothing else takes the lock.
public final class ProcessSettings {
    private static final List<Setting<?>> SHARED =
            List.of(
                    ProcessDirectives.LOG_LEVEL,
                    ProcessDirectives.LOG_FORMAT,
                    ProcessDirectives.LOG_TIMESTAMP_FORMAT,
                    ProcessDirectives.HIDE_USER_DATA,
                    ProcessDirectives.OOM_SCORE_ADJ,
                    ProcessDirectives.OOM_SCORE_ADJ_VALUES);

    private final Settings first;
    private final Consumer<Settings> obey;

    /// Replaced, never changed.
    private volatile Settings current;

    /// @param first what all nodes start with; it must not be changed
    /// @param obey may refuse a change with [IllegalArgumentException]
    public ProcessSettings(Settings first, Consumer<Settings> obey) {
        this.first = first;
        this.current = first;
        this.obey = obey;
    }

    /// Adds a node that has not started yet.
    public Member join(Settings own) {
        var member = new Member(own);
        own.onChange(member::publish, SHARED.toArray(Setting<?>[]::new));
        return member;
    }

    private static <T> void copy(Setting<T> setting, Settings from, Settings to) {
        to.set(setting, from.get(setting));
    }

    /// One node's side.
    ///
    /// Thread: owned by that node's loop.
    public final class Member {
        private final Settings own;
        private Settings seen = first;

        private Member(Settings own) {
            this.own = own;
        }

        /// Takes over what other nodes have changed.
        public void catchUp() {
            Settings now = current;
            if (!now.equals(seen)) {
                SHARED.forEach(setting -> copy(setting, now, own));
                seen = now;
            }
        }

        private void publish() {
            synchronized (ProcessSettings.this) {
                Settings next = current.copy();
                SHARED.stream()
                        .filter(setting -> !own.get(setting).equals(seen.get(setting)))
                        .forEach(setting -> copy(setting, own, next));
                obey.accept(next);
                current = next;
            }
            catchUp();
        }
    }
}
