// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import java.io.IOException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notices when files with certificates or secrets have changed. Files that cannot be used, for
/// example because only one of two has been replaced so far, change nothing, unless their
/// source can [salvage][Source#salvage] a part. Each such problem is logged once.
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

        /// {@return what is to be used after [#load] has failed} A file that grants access must not keep a removed secret valid.
        default T salvage(T inUse) {
            return inUse;
        }

        /// {@return a source with both functions}
        static <T> Source<T> of(Source<T> source, UnaryOperator<T> salvage) {
            return new Source<>() {
                @Override
                public T load() throws IOException {
                    return source.load();
                }

                @Override
                public T salvage(T inUse) {
                    return salvage.apply(inUse);
                }
            };
        }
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
        T found;
        try {
            found = source.load();
            problem = "";
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage());
            found = source.salvage(current);
            if (!reason.equals(problem)) {
                problem = reason;
                if (found.equals(current)) {
                    LOG.warn(
                            "{} not renewed, the old ones stay in use reason=\"{}\"", what, reason);
                } else {
                    LOG.warn(
                            "{} have a mistake, only the valid ones are in use reason=\"{}\"",
                            what,
                            reason);
                }
            }
        }
        if (found.equals(current)) {
            return Optional.empty();
        }
        current = found;
        LOG.info("{} renewed {}", what, found);
        return Optional.of(found);
    }
}
