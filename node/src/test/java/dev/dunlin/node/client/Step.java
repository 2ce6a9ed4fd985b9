// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;

/// One command of a simulated client; see [SimulatedCommands].
///
/// @param subject its key, script or channel
/// @param arguments how many long arguments follow the short ones
/// @param busySteps for how long a script serves the other clients
record Step(
        Kind kind,
        String subject,
        long replyBytes,
        int arguments,
        long argumentBytes,
        int busySteps) {
    enum Kind {
        READ,
        SCAN,
        POP,
        SCRIPT,
        TELL,
        MULTI,
        EXEC,
        SUBSCRIBE,
        BLPOP,
        RPUSH
    }

    static Step of(Kind kind, String subject, long replyBytes) {
        return new Step(kind, subject, replyBytes, 0, 0, 0);
    }

    Step sending(int count, long bytes) {
        return new Step(kind, subject, replyBytes, count, Math.max(Stamp.BYTES, bytes), busySteps);
    }

    Step busyFor(int steps) {
        return new Step(kind, subject, replyBytes, arguments, argumentBytes, steps);
    }

    /// {@return the short arguments, with one character for each byte}
    ///
    /// @param number see [Stamp]
    /// @param offset that of the log, before the command is sent
    List<String> words(int number, long offset) {
        String name = kind.name();
        return switch (kind) {
            case READ, SCAN, POP -> List.of(name, subject, "" + number, "" + replyBytes);
            case SCRIPT -> List.of(name, subject, "" + number, "" + replyBytes, "" + busySteps);
            case TELL, SUBSCRIBE -> List.of(name, subject);
            case MULTI, EXEC -> List.of(name);
            case BLPOP -> List.of(name, subject, "1");
            case RPUSH ->
                    List.of(
                            name,
                            subject,
                            new String(new Stamp(0, offset + 1, true).bytes(), ISO_8859_1));
        };
    }
}
