// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.receipt;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.cluster.Slot;
import java.nio.ByteBuffer;

/// What a node remembers about a request with an id. It has the same bytes in files, in the log and in a slot migration:
///
/// ```
/// length of the name (4) | name | outcome (1) | slot (2) | number (8) | madeMs (8) | keptUntilMs (8) | digest (8) | reply
/// ```
///
/// The numbers are big-endian. The first five components are those of the [RequestId].
///
/// @param madeMs the latest time of any request that this receipt stands for
/// @param keptUntilMs the Unix time after which a node may forget it
/// @param reply in RESP, or empty if the outcome has none
@SuppressWarnings("ArrayRecordComponent") // Nobody changes the reply, or compares receipts.
public record Receipt(
        String name,
        long number,
        long madeMs,
        int slot,
        long digest,
        long keptUntilMs,
        Outcome outcome,
        byte[] reply) {
    /// The auxiliary field of a file, and the mark in the log, that contains one receipt.
    public static final String FIELD = "dunlin-receipt";

    /// The field and the mark with the horizon of a node. Only a file that has it contains all receipts of its writes.
    public static final String HORIZON_FIELD = "dunlin-receipt-horizon";

    /// The mark with the slots whose receipts are dropped.
    public static final String DROP_MARK = "dunlin-receipt-drop";

    /// How many bytes lie between the name and the reply.
    public static final int HEAD_BYTES = 35;

    public static final byte[] NO_REPLY = {};

    /// What a receipt is about. The letter begins its name.
    public enum Kind {
        /// The last request of a session on this node, in any slot.
        SESSION('s'),
        /// An id of the application, in one slot.
        OWN('o'),
        /// The horizon of a slot that has come without its receipts.
        GAP('g');

        private final char letter;

        Kind(char letter) {
            this.letter = letter;
        }

        /// The names of ACL users have no spaces.
        String name(String user, String id) {
            return letter + user + ' ' + id;
        }

        /// @throws IllegalArgumentException if it is not the name of a receipt
        public static Kind of(String name) {
            return switch (name.isEmpty() ? ' ' : name.charAt(0)) {
                case 's' -> SESSION;
                case 'o' -> OWN;
                case 'g' -> GAP;
                default -> throw new IllegalArgumentException("an unknown kind of receipt");
            };
        }
    }

    /// What has become of the request. Files store the position in this list.
    public enum Outcome {
        /// It has run, and its reply was not stored.
        RAN,
        /// It has run, and its reply is valid only in RESP2.
        RESP2,
        /// The same for RESP3.
        RESP3,
        /// It has run, and its reply is the same in both versions, except for null.
        ANY_RESP,
        /// It has not run, and must never run.
        CANCELLED,
        /// The session has gone on, and nothing more is known.
        PASSED
    }

    private static final Outcome[] OUTCOMES = Outcome.values();

    public Kind kind() {
        return Kind.of(name);
    }

    @SuppressWarnings("EnumOrdinal") // The list says so.
    public byte[] encode() {
        return ByteBuffer.allocate(Integer.BYTES + name.length() + HEAD_BYTES + reply.length)
                .putInt(name.length())
                .put(name.getBytes(ISO_8859_1))
                .put((byte) outcome.ordinal())
                .putShort((short) slot)
                .putLong(number)
                .putLong(madeMs)
                .putLong(keptUntilMs)
                .putLong(digest)
                .put(reply)
                .array();
    }

    /// Reads what [#encode] has written.
    ///
    /// @throws IllegalArgumentException if it is damaged
    public static Receipt decode(byte[] bytes) {
        var in = ByteBuffer.wrap(bytes);
        int nameBytes = bytes.length < Integer.BYTES ? -1 : in.getInt();
        if (nameBytes < 0 || nameBytes > in.remaining() - HEAD_BYTES) {
            throw new IllegalArgumentException("a receipt is too short");
        }
        String name = new String(bytes, Integer.BYTES, nameBytes, ISO_8859_1);
        var _ = Kind.of(name);
        return decode(name, in.position(Integer.BYTES + nameBytes));
    }

    /// Reads the part after the name. The reply is what remains after [#HEAD_BYTES].
    public static Receipt decode(String name, ByteBuffer in) {
        int outcome = in.get();
        int slot = in.getShort();
        long number = in.getLong();
        long madeMs = in.getLong();
        long keptUntilMs = in.getLong();
        long digest = in.getLong();
        if (outcome < 0 || outcome >= OUTCOMES.length || !Slot.valid(slot) || keptUntilMs < 0) {
            throw new IllegalArgumentException("a receipt has an invalid field");
        }
        byte[] reply = in.hasRemaining() ? new byte[in.remaining()] : NO_REPLY;
        in.get(reply);
        return new Receipt(
                name, number, madeMs, slot, digest, keptUntilMs, OUTCOMES[outcome], reply);
    }
}
