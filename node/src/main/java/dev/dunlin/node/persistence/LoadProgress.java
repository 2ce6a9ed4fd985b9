// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

/// Whether a data set is being loaded, from any kind of file, and how much of it was loaded. INFO shows this, and clients
/// get `-LOADING` meanwhile.
///
/// A node counts as loading from its first moment, because clients may connect before it has looked at its files. They must not
/// find it empty, let alone save it while it is.
///
/// Thread: owned by the node's loop.
public final class LoadProgress {
    private boolean starting = true;
    private boolean loading;
    private final FileHealth files = new FileHealth();
    private long startMs;
    private long totalBytes;
    private long loadedBytes;
    private long usedMemoryThen;
    private long keysLoaded;
    private long keysExpired;

    /// A load starts.
    ///
    /// @param bytes size of all files that will be read
    void begin(long bytes, long unixMs) {
        loading = true;
        startMs = unixMs;
        totalBytes = bytes;
        loadedBytes = 0;
        usedMemoryThen = 0;
        keysLoaded = 0;
        keysExpired = 0;
    }

    /// This many of all bytes were loaded.
    void reached(long bytes) {
        loadedBytes = bytes;
    }

    /// The file says how much memory its writer used.
    void usedMemoryThen(long bytes) {
        usedMemoryThen = bytes;
    }

    /// {@return how much memory the writer of the file used, in bytes, 0 when the file does not say}
    long usedMemoryThen() {
        return usedMemoryThen;
    }

    /// @param loaded keys of a dump that were loaded
    /// @param expired keys that were left out because they had expired
    void keys(long loaded, long expired) {
        keysLoaded = loaded;
        keysExpired = expired;
    }

    /// The load has ended, successfully or not.
    void end() {
        loading = false;
    }

    /// Startup is complete: the saved data set was loaded and its history restored, or there was none.
    public void started() {
        starting = false;
    }

    public FileHealth files() {
        return files;
    }

    /// {@return whether the keyspace does not hold the node's data, so that it must not be written to a file}
    boolean isDataMissing() {
        return isLoading() || files.damage() != null;
    }

    public boolean isLoading() {
        return starting || loading;
    }

    /// {@return Unix time in milliseconds}
    long startMs() {
        return startMs;
    }

    long totalBytes() {
        return totalBytes;
    }

    long loadedBytes() {
        return loadedBytes;
    }

    /// {@return keys of the last dump that were loaded}
    long keysLoaded() {
        return keysLoaded;
    }

    /// {@return keys of the last dump that were left out because they had expired}
    long keysExpired() {
        return keysExpired;
    }
}
