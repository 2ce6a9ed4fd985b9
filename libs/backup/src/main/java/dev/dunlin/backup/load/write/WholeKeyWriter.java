// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.write;

import static dev.dunlin.formats.rdb.ValueCommands.words;

import dev.dunlin.backup.load.write.Pipelines.Request;
import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.server.Link;
import dev.dunlin.formats.replication.RequestLimit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Changes a key in one atomic step, so that it has its old value or the whole new one with its TTL, whenever the writer stops (ADR 58).
///
/// That step is one command or one transaction. A value that is too large for a transaction first grows under a temporary name, in
/// transactions that each renew its TTL. A piece would recreate that key after an eviction or an expiry, so each of them also reports
/// whether the key was still there. It is renamed only after all of them have answered.
///
/// Thread: that of its input.
final class WholeKeyWriter implements KeyWriter {
    /// A server buffers a transaction, and its limit for that can be as low as 1 MiB. Only a single command can make one longer.
    private static final int TRANSACTION_BYTES_MAX = 512 << 10;

    private enum State {
        /// Nothing was sent yet.
        COLLECTING,
        /// The value grows under its temporary name.
        GROWING,
        /// The target has dropped the temporary key.
        LOST,
        /// The key exists and stays, so the value is not needed.
        KEPT
    }

    private final Pipelines out;
    private final Target target;
    private final TemporaryKeys names;
    private final Key key;
    private final Runnable onKept;
    private final List<List<byte[]>> pieces = new ArrayList<>();
    private long piecesBytes;
    private byte @Nullable [] expiryTime;
    private byte @Nullable [] temporary;
    private State state = State.COLLECTING;

    /// Whether the temporary hash has an extra field without a TTL. Without it, the expiry of its first fields would look like a loss.
    private boolean anchored;

    /// Whether the new value had expired when it was to be renamed.
    private boolean expired;

    /// @param onKept called if the key is not written because it exists, perhaps after [#finish]
    WholeKeyWriter(Pipelines out, Target target, TemporaryKeys names, Key key, Runnable onKept) {
        this.out = out;
        this.target = target;
        this.names = names;
        this.key = key;
        this.onKept = onKept;
    }

    @Override
    public void send(List<byte[]> command) throws IOException {
        if (CommandText.name(command).equals("PEXPIREAT")) {
            expiryTime = command.get(2);
            return;
        }
        long bytes = RequestLimit.bytesOf(command);
        if (!pieces.isEmpty() && piecesBytes + bytes > TRANSACTION_BYTES_MAX) {
            grow();
        }
        pieces.add(command);
        piecesBytes += bytes;
    }

    @Override
    public boolean finish() throws IOException {
        if (state == State.COLLECTING) {
            run(inOneStep());
            return true;
        }
        grow();
        out.drain(key.slot());
        if (state == State.GROWING) {
            run(renaming());
            out.drain(key.slot());
        }
        if (state == State.LOST) {
            run(List.of(Request.of("UNLINK", temporary())));
            out.drain(key.slot());
        } else if (expired && !keeps()) {
            run(List.of(Request.of("UNLINK", key.name())));
        }
        out.endGrowing(key.slot());
        return state != State.LOST;
    }

    private boolean keeps() {
        return key.existing() == Existing.KEPT;
    }

    /// {@return what writes a value that has had no temporary key}
    private List<Request> inOneStep() throws IOException {
        String first = pieces.size() == 1 ? CommandText.name(pieces.getFirst()) : "";
        if (first.startsWith("RESTORE")) {
            return List.of(restoring(pieces.getFirst()));
        }
        if (first.equals("SET") && (expiryTime == null || target.hasCommand(Target.OF_REDIS_7))) {
            return List.of(setting(pieces.getFirst()));
        }
        List<Request> step = new ArrayList<>();
        if (keeps()) {
            for (List<byte[]> piece : pieces) {
                step.add(new Request(underTemporaryName(piece)));
            }
            addExpiry(step, temporary());
            addRename(step);
        } else {
            step.add(Request.of("UNLINK", key.name()));
            pieces.forEach(piece -> step.add(new Request(piece)));
            addExpiry(step, key.name());
        }
        return step;
    }

    /// A target may refuse a payload even in a transaction, so no other command may touch the key.
    private Request restoring(List<byte[]> restore) {
        List<byte[]> command = new ArrayList<>(restore);
        if (expiryTime != null) {
            command.set(2, expiryTime);
            command.addAll(words("ABSTTL"));
        }
        if (!keeps()) {
            command.addAll(words("REPLACE"));
        }
        return new Request(
                command,
                reply ->
                        keptIf(
                                reply instanceof Link.Refusal(String why)
                                        && why.startsWith("BUSYKEY")));
    }

    private Request setting(List<byte[]> set) {
        List<byte[]> command = expiryTime == null ? set : words(set, "PXAT", expiryTime);
        return keeps()
                ? new Request(words(command, "NX"), reply -> keptIf(reply.equals("")))
                : new Request(command);
    }

    private boolean keptIf(boolean exists) {
        if (exists) {
            onKept.run();
        }
        return exists;
    }

    /// Adds the collected pieces to the temporary key.
    private void grow() throws IOException {
        List<Request> step = new ArrayList<>();
        if (state == State.GROWING) {
            step.add(renewal());
        } else if (state == State.COLLECTING) {
            beginGrowing();
        }
        if (state == State.GROWING) {
            for (List<byte[]> piece : pieces) {
                if (!anchored && CommandText.name(piece).equals("HPEXPIREAT")) {
                    anchored = true;
                    step.add(Request.of("HSET", temporary(), anchor(), ""));
                }
                step.add(new Request(underTemporaryName(piece)));
            }
            step.add(renewal());
            run(step);
        }
        pieces.clear();
        piecesBytes = 0;
    }

    /// A key that stays needs no room for a second copy.
    private void beginGrowing() throws IOException {
        if (keeps()) {
            run(
                    List.of(
                            new Request(
                                    words("EXISTS", key.name()),
                                    reply -> {
                                        state = keptIf(reply.equals("1")) ? State.KEPT : state;
                                        return false;
                                    })));
            out.drain(key.slot());
        }
        if (state == State.COLLECTING) {
            state = State.GROWING;
            out.beginGrowing(key.database(), key.slot(), temporary());
        }
    }

    private Request renewal() throws IOException {
        return new Request(
                words("PEXPIRE", temporary(), TemporaryKeys.TTL.toMillis()),
                reply -> {
                    state = reply.equals("1") ? state : State.LOST;
                    return false;
                });
    }

    /// {@return the last step} If the temporary key is gone, none of its commands changes anything.
    private List<Request> renaming() throws IOException {
        List<Request> step = new ArrayList<>(List.of(renewal()));
        if (anchored) {
            step.add(Request.of("HDEL", temporary(), anchor()));
        }
        step.add(Request.of("PERSIST", temporary()));
        addExpiry(step, temporary());
        addRename(step);
        return step;
    }

    private void addExpiry(List<Request> step, byte[] name) {
        if (expiryTime != null) {
            step.add(Request.of("PEXPIREAT", name, expiryTime));
        }
    }

    private void addRename(List<Request> step) throws IOException {
        step.add(
                new Request(
                        words(keeps() ? "RENAMENX" : "RENAME", temporary(), key.name()),
                        reply -> {
                            expired = reply.equals(new Link.Refusal("ERR no such key"));
                            return expired || keptIf(reply.equals("0"));
                        }));
        if (keeps()) {
            step.add(Request.of("UNLINK", temporary()));
        }
    }

    private List<byte[]> underTemporaryName(List<byte[]> piece) throws IOException {
        return TemporaryKeys.renamed(piece, temporary());
    }

    private byte[] temporary() throws IOException {
        if (temporary == null) {
            temporary =
                    target.allowsAnyKey(key.slot())
                            ? names.inSlot(key.slot())
                            : names.beside(key.name());
        }
        return temporary;
    }

    /// It is random, so the value has no such field.
    private byte[] anchor() {
        return names.inSlot(0);
    }

    private void run(List<Request> step) throws IOException {
        out.sendTogether(key.database(), key.slot(), step);
    }
}
