// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.memory.CLibrary;
import dev.dunlin.formats.memory.MappedBuffer;
import io.netty.buffer.ByteBuf;
import java.nio.file.Path;

/// Gives Linux advice about the cached pages of one file. Elsewhere, and after an error, it does nothing.
///
/// It has a descriptor of its own, because Java does not show that of a channel. An error of the disk is still reported to the channel.
///
/// Thread: the one that owns the file.
public final class PageCache implements AutoCloseable {
    private static final boolean LINUX = System.getProperty("os.name", "").equals("Linux");
    private static final int O_RDONLY_CLOEXEC = 0x80000;
    private static final int POSIX_FADV_DONTNEED = 4;
    private static final int NONE = -1;

    private static final class Calls {
        static final CLibrary.Function OPEN = CLibrary.function("open");
        static final CLibrary.Function FADVISE = CLibrary.function("posix_fadvise");
        static final CLibrary.Function CLOSE = CLibrary.function("close");
    }

    private int descriptor;

    public PageCache(Path file) {
        descriptor = LINUX ? open(file) : NONE;
    }

    private static int open(Path file) {
        byte[] text = (file + "\0").getBytes(UTF_8);
        ByteBuf name;
        try {
            name = MappedBuffer.allocate(text.length).writeBytes(text);
        } catch (OutOfMemoryError full) {
            // The file works without the advice.
            return NONE;
        }
        int opened = (int) Calls.OPEN.call(name.memoryAddress(), O_RDONLY_CLOEXEC, 0);
        name.release();
        return opened;
    }

    /// Starts to write the dirty pages of a range to the disk, and frees the clean ones.
    public void release(long from, long to) {
        if (descriptor >= 0 && from < to) {
            Calls.FADVISE.call(descriptor, from, to - from, POSIX_FADV_DONTNEED, 0, 0);
        }
    }

    @Override
    public void close() {
        if (descriptor >= 0) {
            Calls.CLOSE.call(descriptor, 0, 0);
            descriptor = NONE;
        }
    }
}
