// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import static java.util.Objects.requireNonNull;

import dev.dunlin.node.loop.Failures;
import dev.dunlin.node.loop.NextTurn;
import dev.dunlin.node.replication.sync.SnapshotPace;
import dev.dunlin.node.replication.sync.SnapshotSource;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes a snapshot to a file while the node continues to serve: for BGSAVE, and for the base of an append-only file.
///
/// ```
/// node's loop                                   background thread
/// takes a slice per turn  --- bounded queue --> writes it, syncs every 4 MB
///                                               end: checksum, fsync, rename, fsync of the directory
/// onEnd                   <-------------------- Done, or why not
/// ```
///
/// The loop never waits. While the queue is full it takes no slices, and it continues when the writer reports that half of them
/// are written. So the queue bounds the memory ([#QUEUE_SLICES] slices of 64 KiB; a longer one counts as several), however slow the disk is.
/// [SnapshotPace] decides how much of the loop's time the job takes.
///
/// States: RUNNING -> STOPPING (cancelled, or the source has failed) or FINISHING -> ended. There is exactly one [Outcome],
/// reported after the writer is done with the files. If it is not [Outcome.Done], the temporary file was deleted and the target
/// is unchanged, unless the very last step failed, the fsync of the directory.
///
/// Thread: owned by the node's loop; `onEnd` is called there.
public final class SnapshotJob {
    private static final int QUEUE_SLICES = 64;

    /// How long a turn may take when nothing else needs the loop ([#hurry]).
    private static final long HURRY_NS = 2_000_000;

    /// How a job ended.
    public sealed interface Outcome {
        /// The file is in place, and durable.
        ///
        /// @param bytes its size
        record Done(long bytes) implements Outcome {}

        /// The snapshot or the disk has failed.
        record Failed(String reason) implements Outcome {}

        /// The job was cancelled.
        record Cancelled() implements Outcome {}
    }

    /// What the loop tells the writer to do.
    private sealed interface Order {
        record Write(ByteBuf slice) implements Order {}

        record Finish() implements Order {}

        record GiveUp() implements Order {}
    }

    private final SnapshotSource source;
    private final EventLoop loop;
    private final Consumer<Outcome> onEnd;

    /// Has room for one order more than for all slices, so that the loop can always add the last order.
    private final BlockingQueue<Order> orders = new ArrayBlockingQueue<>(QUEUE_SLICES + 1);

    private final SnapshotPace pace = new SnapshotPace(System.nanoTime());
    private int slicesQueued;
    private long bytesTaken;
    private boolean scheduled;
    private boolean hurried;
    private boolean finishing;
    private boolean sourceClosed;

    /// Why the job has stopped before the end of the source, or null.
    private @Nullable Outcome stopped;

    private boolean ended;

    private SnapshotJob(SnapshotSource source, EventLoop loop, Consumer<Outcome> onEnd) {
        this.source = source;
        this.loop = loop;
        this.onEnd = onEnd;
    }

    /// Starts to write a snapshot.
    ///
    /// @param source the snapshot, without a checksum at its end, because the job adds it; the job also closes the source
    /// @param background runs the writer, for as long as writing the file takes
    /// @param onEnd called once, on the loop, in a later turn, unless the loop ends before
    public static SnapshotJob start(
            SnapshotSource source,
            SnapshotTarget target,
            EventLoop loop,
            Executor background,
            Consumer<Outcome> onEnd) {
        var job = new SnapshotJob(source, loop, onEnd);
        try {
            background.execute(() -> job.write(target));
            source.onMore(job::schedule);
            job.schedule();
        } catch (RejectedExecutionException stopping) {
            NextTurn.run(loop, () -> job.writerEnded(new Outcome.Failed("the node is stopping")));
        }
        return job;
    }

    /// {@return bytes taken from the source so far}
    public long bytes() {
        return bytesTaken;
    }

    /// From now on the job may use all of the loop's time, except for polling the sockets in between, because the
    /// node has stopped serving.
    public void hurry() {
        hurried = true;
    }

    /// Cancels the job. That may be too late; the outcome tells.
    public void cancel() {
        stop(new Outcome.Cancelled());
    }

    private boolean takesSlices() {
        return !finishing && stopped == null && !ended;
    }

    private void schedule() {
        if (!scheduled && takesSlices()) {
            scheduled = true;
            NextTurn.run(loop, this::turn);
        }
    }

    private void turn() {
        scheduled = false;
        long beganNs = System.nanoTime();
        int allowed = pace.begin(beganNs);
        int bytes = hurried ? SnapshotPace.SLICE_BYTES : allowed;
        if (bytes > 0) {
            long nowNs;
            do {
                // While the queue is full there is nothing to do:
                // the writer calls when there is room.
                if (!takesSlices() || slicesQueued >= QUEUE_SLICES || !takeSlice(bytes)) {
                    return;
                }
                nowNs = System.nanoTime();
            } while (hurried && nowNs - beganNs < HURRY_NS);
            pace.end(nowNs);
        }
        schedule();
    }

    /// {@return whether there may be another slice right now}
    private boolean takeSlice(int bytes) {
        ByteBuf slice = source.next(bytes);
        if (slice != null) {
            put(slice);
        }
        String failure = source.failure();
        if (failure != null) {
            stop(new Outcome.Failed(failure));
            return false;
        }
        if (source.ended()) {
            finishing = true;
            closeSource();
            orders.add(new Order.Finish());
            return false;
        }
        return slice != null;
    }

    private void put(ByteBuf slice) {
        if (!slice.isReadable()) {
            slice.release();
            return;
        }
        bytesTaken += slice.readableBytes();
        slicesQueued += weight(slice);
        orders.add(new Order.Write(slice));
    }

    private static int weight(ByteBuf slice) {
        return Math.max(1, slice.readableBytes() / SnapshotPace.SLICE_BYTES);
    }

    private void stop(Outcome why) {
        if (stopped == null && !ended) {
            stopped = why;
            closeSource();
            dropQueued();
            orders.add(new Order.GiveUp());
        }
    }

    private void closeSource() {
        if (!sourceClosed) {
            sourceClosed = true;
            source.close();
        }
    }

    /// The writer is done with the files.
    ///
    /// @param outcome null when the writer has stopped because the loop told it to
    private void writerEnded(@Nullable Outcome outcome) {
        ended = true;
        closeSource();
        dropQueued();
        onEnd.accept(outcome != null ? outcome : requireNonNull(stopped));
    }

    private void dropQueued() {
        for (Order order = orders.poll(); order != null; order = orders.poll()) {
            drop(order);
        }
    }

    private static void drop(Order order) {
        if (order instanceof Order.Write(ByteBuf slice)) {
            slice.release();
        }
    }

    private void written(int slices) {
        boolean wasFull = slicesQueued >= QUEUE_SLICES;
        slicesQueued -= slices;
        if (wasFull) {
            schedule();
        }
    }

    // ---- In the background ----

    private void write(SnapshotTarget target) {
        @Nullable Outcome outcome;
        try (var output = new SnapshotOutput(target)) {
            outcome = carryOut(output);
        } catch (IOException e) {
            outcome = new Outcome.Failed(describe(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            outcome = new Outcome.Failed("interrupted");
        }
        @Nullable Outcome ending = outcome;
        post(() -> writerEnded(ending));
    }

    private @Nullable Outcome carryOut(SnapshotOutput output)
            throws IOException, InterruptedException {
        int unreported = 0;
        while (true) {
            switch (orders.take()) {
                case Order.Write(ByteBuf slice) -> {
                    unreported += weight(slice);
                    try {
                        output.write(slice);
                    } finally {
                        slice.release();
                    }
                    if (unreported >= QUEUE_SLICES / 2) {
                        int slices = unreported;
                        unreported = 0;
                        post(() -> written(slices));
                    }
                }
                case Order.Finish _ -> {
                    return new Outcome.Done(output.finish());
                }
                case Order.GiveUp _ -> {
                    return null;
                }
            }
        }
    }

    private static String describe(IOException e) {
        String message = e.getMessage();
        String name = e.getClass().getSimpleName();
        return message == null ? name : name + ": " + message;
    }

    private void post(Runnable task) {
        Failures.offer(loop, Failures.reported(task));
    }
}
