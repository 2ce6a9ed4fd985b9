// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import dev.dunlin.chaos.cluster.HarnessException;
import org.jspecify.annotations.Nullable;

/// One line that a client prints.
///
/// @param number what it tried to write; 0 for a read
/// @param found the number that the key had; null if it had none, or if the operation failed
/// @param atMs by the client's clock
/// @param error null if the operation was acknowledged; otherwise nobody knows whether it was carried out
record ClientEvent(
        int key, long number, @Nullable String found, long atMs, @Nullable String error) {
    static ClientEvent parse(String line) {
        String[] words = line.split(" ", 5);
        try {
            return switch (words[0]) {
                case "ack" -> of(words[1], words[2], words[3], words[4], null);
                case "read" -> of(words[1], "0", words[2], words[3], null);
                case "fail" -> of(words[1], words[2], "-", words[3], words[4]);
                default -> throw new HarnessException("not a client's line: " + line);
            };
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            throw new HarnessException("not a client's line: " + line, e);
        }
    }

    private static ClientEvent of(
            String key, String number, String found, String atMs, @Nullable String error) {
        return new ClientEvent(
                Integer.parseInt(key),
                Long.parseLong(number),
                found.equals("-") ? null : found,
                Long.parseLong(atMs),
                error);
    }
}
