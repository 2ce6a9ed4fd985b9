// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.write;

import dev.dunlin.backup.log.CommandText;
import dev.dunlin.formats.rdb.ValueCommands;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// Keeps keys and fields from expiring while an import replays a log of writes.
///
/// The target is a primary and runs by its own clock. It would delete a session whose first TTL has
/// run out before it sees the command that extended it, and would let INCR bring back a counter
/// that then never expires. So all expiry times are moved some 1,100 years ahead, and
/// [ExpiryRestorer] moves them back at the end. Until then, only the DEL commands in the log make
/// keys expire, as on a replica.
///
/// A target with an [ExpiryHold] needs no shift. Its times are only made absolute.
///
/// Thread: any.
public final class DeferredExpiry {
    /// Small enough for the expiry times of hash fields, which have 46 bits in Redis.
    static final long SHIFT_MS = 1L << 45;

    /// Expiry times from this one on, in the year 2248, are not deferred.
    static final long FAR_MS = 1L << 43;

    /// The first byte of the payload of a hash with field TTLs, in Redis and Valkey.
    private static final Set<Integer> TIMED_HASH_TYPES = Set.of(22, 23, 24, 25);

    private final boolean shifts;
    private volatile boolean keys;
    private volatile boolean fields;

    public DeferredExpiry(boolean shifts) {
        this.shifts = shifts;
    }

    /// {@return an expiry time without the shift, if it has one}
    public static long real(long timeMs) {
        return isShifted(timeMs) ? timeMs - SHIFT_MS : timeMs;
    }

    public static boolean isShifted(long timeMs) {
        return timeMs >= SHIFT_MS && timeMs < SHIFT_MS + FAR_MS;
    }

    /// {@return whether a command has field TTLs that [#hold] should shift, but cannot reach}
    public boolean misses(List<byte[]> command) {
        return shifts
                && CommandText.name(command).equals("RESTORE")
                && command.size() > 3
                && command.get(3).length > 0
                && TIMED_HASH_TYPES.contains((int) command.get(3)[0]);
    }

    public boolean holdsAny() {
        return shifts && (keys || fields);
    }

    public boolean holdsFields() {
        return fields;
    }

    /// {@return a command with the same effect, whose expiry time is absolute and deferred}
    ///
    /// @param nowMs what relative times count from; Redis before 7.0 sends those to replicas
    /// @throws NumberFormatException when the command lacks its expiry time
    public List<byte[]> hold(List<byte[]> command, long nowMs) {
        String name = CommandText.name(command);
        return switch (name) {
            // Conditions such as GT are dropped: the command is in the log because they were met.
            case "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT" -> {
                long time = ofKey(name, number(command, 2), nowMs);
                yield ValueCommands.words("PEXPIREAT", command.get(1), time);
            }
            case "SETEX", "PSETEX" -> {
                long time = ofKey(name, number(command, 2), nowMs);
                yield ValueCommands.words("SET", command.get(1), command.getLast(), "PXAT", time);
            }
            case "SET" -> withOption(command, 3, false, nowMs);
            case "MSETEX" ->
                    withOption(
                            command,
                            2 + 2 * Math.clamp(number(command, 1), 0, command.size()),
                            false,
                            nowMs);
            case "HSETEX", "HGETEX" -> withOption(command, 2, true, nowMs);
            case "HPEXPIREAT" -> {
                long time = ofField("PXAT", number(command, 2), nowMs);
                yield ValueCommands.words(command.subList(0, 2), time, from(command, 3));
            }
            case "RESTORE" -> restore(command, nowMs);
            default -> command;
        };
    }

    private List<byte[]> withOption(List<byte[]> command, int first, boolean ofFields, long nowMs) {
        for (int i = first; i < command.size(); i++) {
            String option = CommandText.word(command, i);
            switch (option) {
                case "EX", "PX", "EXAT", "PXAT" -> {
                    long given = number(command, i + 1);
                    return ValueCommands.words(
                            command.subList(0, i),
                            "PXAT",
                            ofFields ? ofField(option, given, nowMs) : ofKey(option, given, nowMs),
                            from(command, i + 2));
                }
                case "IFEQ", "IFNE", "IFDEQ", "IFDNE" -> {
                    return withOption(command, i + 2, ofFields, nowMs);
                }
                case "FIELDS" -> {
                    return command;
                }
                default -> {}
            }
        }
        return command;
    }

    private List<byte[]> restore(List<byte[]> command, long nowMs) {
        long given = number(command, 2);
        if (given == 0) {
            return command;
        }
        boolean absolute =
                IntStream.range(4, command.size())
                        .anyMatch(i -> CommandText.word(command, i).equals("ABSTTL"));
        return ValueCommands.words(
                command.subList(0, 2),
                ofKey(absolute ? "PXAT" : "PX", given, nowMs),
                from(command, 3),
                absolute ? List.of() : "ABSTTL");
    }

    private long ofKey(String unit, long given, long nowMs) {
        keys = true;
        return held(unit, given, nowMs);
    }

    private long ofField(String unit, long given, long nowMs) {
        fields = true;
        return held(unit, given, nowMs);
    }

    /// @param unit a command or option, which begins with P for milliseconds and ends with AT for a
    ///     date
    private long held(String unit, long given, long nowMs) {
        long timeMs =
                (unit.startsWith("P") ? given : given * 1000) + (unit.endsWith("AT") ? 0 : nowMs);
        if (!shifts) {
            return Math.max(1, timeMs);
        }
        if (timeMs < FAR_MS) {
            return Math.max(1, timeMs) + SHIFT_MS;
        }
        // A real expiry time that looks like a deferred one must not be moved back.
        return timeMs < SHIFT_MS ? timeMs : Math.max(timeMs, SHIFT_MS + FAR_MS);
    }

    private static long number(List<byte[]> command, int index) {
        return Long.parseLong(CommandText.word(command, index));
    }

    private static List<byte[]> from(List<byte[]> command, int index) {
        return command.subList(index, command.size());
    }
}
