// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.resp;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.node.loop.BufferMemory;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The requests of one batch, parsed from one or several parts of a receive buffer: where each argument is. Nothing is copied.
///
/// Valid only until a buffer is read into again or released. One object is reused for all batches.
///
/// Thread: owned by the node's loop.
public final class Requests {
    /// How many requests are parsed before the first of them runs.
    public static final int BATCH_MAX = 64;

    /// Arrays that have grown beyond this for a large request are dropped after the batch.
    private static final int KEPT_ARGUMENTS_MAX = 16 * 1024;

    private long[] address = new long[BATCH_MAX * 4];
    private int[] bytes = new int[BATCH_MAX * 4];
    private int arguments;
    private final int[] firstArgument = new int[BATCH_MAX + 1];
    private final long[] end = new long[BATCH_MAX];
    private int count;

    /// Memory for arguments that are not in a receive buffer in their final form.
    private final List<ByteBuf> scratch = new ArrayList<>(0);

    /// {@return how many requests are complete}
    public int count() {
        return count;
    }

    /// {@return how many arguments a request has, including the command's name}
    public int argumentCount(int request) {
        return firstArgument[request + 1] - firstArgument[request];
    }

    /// {@return the number of a request's first argument; arguments are numbered across all requests of the batch}
    public int firstArgument(int request) {
        return firstArgument[request];
    }

    /// {@return the address of an argument, by its number in the batch}
    public long address(int argument) {
        return address[argument];
    }

    /// {@return the length of an argument in bytes}
    public int bytes(int argument) {
        return bytes[argument];
    }

    /// {@return the address after the last byte of `request`}
    public long end(int request) {
        return end[request];
    }

    /// Points `target` at the arguments of `request`.
    public void bindTo(Binder target, int request) {
        target.bind(address, bytes, firstArgument[request], argumentCount(request));
    }

    /// Receives the arguments of one request.
    @FunctionalInterface
    public interface Binder {
        void bind(long[] addresses, int[] lengths, int first, int count);
    }

    /// Starts a new batch.
    public void clear() {
        if (address.length > KEPT_ARGUMENTS_MAX) {
            address = new long[BATCH_MAX * 4];
            bytes = new int[BATCH_MAX * 4];
        }
        arguments = 0;
        count = 0;
        for (int i = 0; i < scratch.size(); i++) {
            scratch.get(i).release();
        }
        scratch.clear();
    }

    /// {@return the address of new memory that is freed with this batch}
    long scratch(int bytes) {
        ByteBuf memory = BufferMemory.required(bytes);
        scratch.add(memory);
        return memory.memoryAddress();
    }

    /// {@return whether the batch is full}
    public boolean isFull() {
        return count == BATCH_MAX || arguments > KEPT_ARGUMENTS_MAX;
    }

    /// Makes room for the arguments of a long request.
    ///
    /// @return false when the Java heap has none
    boolean reserve(int more) {
        long all = (long) arguments + more;
        if (all > address.length) {
            if (more > HeapBudget.argumentsMax()
                    || !HeapBudget.hasRoom(all * (Long.BYTES + Integer.BYTES))) {
                return false;
            }
            address = Arrays.copyOf(address, (int) all);
            bytes = Arrays.copyOf(bytes, (int) all);
        }
        return true;
    }

    void addArgument(long argumentAddress, int argumentBytes) {
        if (arguments == address.length) {
            address = Arrays.copyOf(address, arguments * 2);
            bytes = Arrays.copyOf(bytes, arguments * 2);
        }
        address[arguments] = argumentAddress;
        bytes[arguments++] = argumentBytes;
    }

    /// Completes the request whose arguments were added. It ends at `endAddress`.
    void complete(long endAddress) {
        end[count++] = endAddress;
        firstArgument[count] = arguments;
    }

    /// Drops the arguments of an incomplete request.
    void rewind() {
        arguments = firstArgument[count];
    }

    /// {@return how many arguments were added since the last complete request}
    int pendingArguments() {
        return arguments - firstArgument[count];
    }
}
