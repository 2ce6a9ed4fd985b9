// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/// A small file system for one node: ext4 on a loop device over a sparse file in the run's directory.
///
/// The run's watchdog thaws and unmounts it. Thread: any.
public final class PrivateDisk {
    private static final Duration UNMOUNT_MAX = Duration.ofSeconds(20);

    /// `_IOR('X', 125, __u32)`, and its flag for not even flushing the journal.
    private static final long FS_IOC_SHUTDOWN = 0x8004587dL;

    private static final int NO_LOG_FLUSH = 2;

    private final Path image;
    private final Path mount;
    private boolean frozen;

    private PrivateDisk(Path image, Path mount) {
        this.image = image;
        this.mount = mount;
    }

    /// {@return why this machine cannot provide a private disk; empty if it can}
    public static Optional<String> obstacle() {
        return Shell.needsRoot(
                        "a private disk",
                        "mkfs.ext4",
                        "fsfreeze",
                        "fallocate",
                        "findmnt",
                        "losetup")
                .or(() ->
                        Files.exists(Path.of("/dev/loop-control"))
                                ? Optional.empty()
                                : Optional.of("this kernel has no loop devices"));
    }

    /// Creates and mounts a disk of `bytes`, including what the file system itself needs.
    static PrivateDisk create(RunDirectory run, String name, long bytes) {
        var disk =
                new PrivateDisk(
                        run.path().resolve(name + ".img"), run.path().resolve(name + ".disk"));
        Shell.run("truncate", "-s", Long.toString(bytes), disk.image.toString());
        Shell.run("mkfs.ext4", "-q", "-F", "-m", "0", "-b", "4096", disk.image.toString());
        run.addMount(disk.mount);
        disk.mount();
        Shell.run("mkdir", disk.path().toString());
        Shell.run("sync", "-f", disk.path().toString());
        return disk;
    }

    /// {@return the directory for the server's files}
    Path path() {
        return mount.resolve("data");
    }

    /// Cuts the power: nothing reaches the disk from now on, and data that was not synced is lost. Pause the node first.
    public synchronized void cutPower() {
        thaw();
        try (Arena arena = Arena.ofConfined()) {
            Libc.callOn(
                    mount,
                    "ioctl",
                    FS_IOC_SHUTDOWN,
                    arena.allocateFrom(ValueLayout.JAVA_INT, NO_LOG_FLUSH).address());
        }
    }

    /// Makes the file system read-only until [#remount], as ext4 does when it finds an error in itself.
    public synchronized void failReadOnly() {
        thaw();
        String device = Shell.run("findmnt", "-n", "-o", "SOURCE", mount.toString()).strip();
        try {
            Files.writeString(
                    Path.of(
                            "/sys/fs/ext4",
                            device.substring(device.lastIndexOf('/') + 1),
                            "trigger_fs_error"),
                    "injected fault\n");
        } catch (IOException e) {
            throw new HarnessException("cannot make " + device + " fail", e);
        }
    }

    /// Blocks all writes until [#thaw].
    public synchronized void freeze() {
        if (!frozen) {
            Shell.run("fsfreeze", "-f", mount.toString());
            frozen = true;
        }
    }

    /// Lets writes continue; does nothing if the disk is not frozen.
    public synchronized void thaw() {
        if (frozen) {
            Shell.run("fsfreeze", "-u", mount.toString());
            frozen = false;
        }
    }

    /// Takes every free block until [#free].
    public synchronized void fill() {
        thaw();
        // Each step ends with ENOSPC. The sync gives back blocks that were only reserved.
        Shell.attempt(
                "",
                "sh",
                "-c",
                """
                cd "$0" || exit
                fallocate -l "$(stat -c %s "$1")" filler
                for round in 1 2; do
                  sync -f .
                  dd if=/dev/zero of=filler-rest bs=4096 oflag=append conv=notrunc
                done
                """,
                mount.toString(),
                image.toString());
        long usable = mount.toFile().getUsableSpace();
        if (usable > 1 << 20) {
            throw new HarnessException(mount + " still has " + usable + " free bytes");
        }
    }

    /// Gives back the blocks that [#fill] took.
    public synchronized void free() {
        thaw();
        Shell.run("rm", "-f", mount + "/filler", mount + "/filler-rest");
        // Blocks can be used again only after the journal has recorded that they are free.
        Shell.attempt("", "sync", mount.toString());
    }

    /// Unmounts the file system and mounts it again, as after a reboot. No process may be using it.
    public synchronized void remount() {
        thaw();
        if (!Cluster.await(
                UNMOUNT_MAX, () -> Shell.attempt("", "umount", mount.toString()).succeeded())) {
            throw new HarnessException("cannot unmount " + mount + "; kill the node first");
        }
        // A new mount namespace gets a copy of the mount. While that exists, mounting the image
        // would give the same failed file system again.
        if (!Cluster.await(UNMOUNT_MAX, this::isDetached)) {
            throw new HarnessException(
                    mount + " is still mounted in another mount namespace; see lsns -t mnt");
        }
        mount();
    }

    private boolean isDetached() {
        return Shell.run("losetup", "--associated", image.toString()).isBlank();
    }

    private void mount() {
        Shell.run(
                "mount",
                "-o",
                "loop,errors=remount-ro,X-mount.mkdir",
                image.toString(),
                mount.toString());
    }
}
