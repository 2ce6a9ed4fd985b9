// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notices when files with certificates or secrets have changed. Files that cannot be used, for
/// example because only one of two has been replaced so far, change nothing; each such problem is
/// logged once.
///
/// Thread: one at a time, which may wait for the disk.
///
/// @param <T> what the files hold; `equals` tells whether it has changed, and `toString` is logged
public final class Renewal<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Renewal.class);

    /// Reads the files, as [TlsFiles#load] does.
    @FunctionalInterface
    public interface Source<T> {
        T load() throws IOException;
    }

    private final String what;
    private final Source<T> source;
    private T current;
    private String problem = "";

    /// @param what names the files in the log, such as `certificates`
    /// @param current what is in use now
    public Renewal(String what, Source<T> source, T current) {
        this.what = what;
        this.source = source;
        this.current = current;
    }

    /// {@return the newest content that was valid}
    public T current() {
        return current;
    }

    /// {@return why the last [#check] could not use the files, if it could not}
    public Optional<String> problem() {
        return problem.isEmpty() ? Optional.empty() : Optional.of(problem);
    }

    /// Reads the files again.
    ///
    /// @return the content of the files, if it is new and valid
    public Optional<T> check() {
        try {
            T found = source.load();
            problem = "";
            if (!found.equals(current)) {
                current = found;
                LOG.info("{} renewed {}", what, found);
                return Optional.of(found);
            }
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage());
            if (!reason.equals(problem)) {
                problem = reason;
                LOG.warn("{} not renewed, the old ones stay in use reason=\"{}\"", what, reason);
            }
        }
        return Optional.empty();
    }
}
