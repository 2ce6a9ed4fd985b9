// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import dev.dunlin.formats.aof.AofManifest;
import dev.dunlin.formats.aof.AofManifest.AofFile;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Tells from the names of the files what a missing manifest said. Backups often lack it, and a crash may leave the very first
/// files without one.
///
/// The names do not tell which increments a base has replaced. So there is an answer only when that cannot matter: for the first
/// base, which has replaced none, and for a base with a single increment.
///
/// Thread: stateless.
final class LostManifest {
    private LostManifest() {}

    /// {@return the manifest that these files had, [AofManifest#EMPTY] when none belongs to an append-only file, or null when the
    /// names allow more than one answer}
    ///
    /// @param prefix `appendfilename`
    /// @param names all files in the directory
    static @Nullable AofManifest find(String prefix, List<String> names) {
        Pattern numbered =
                Pattern.compile(
                        Pattern.quote(prefix)
                                + "\\.(\\d{1,18})\\.(?:base\\.(?:rdb|aof)|incr\\.aof)");
        List<AofFile> bases = new ArrayList<>();
        List<AofFile> increments = new ArrayList<>();
        for (String name : names) {
            Matcher parts = numbered.matcher(name);
            if (name.equals(prefix)) {
                // The single file of Redis 6, which became the first base.
                bases.add(new AofFile(name, 1));
            } else if (parts.matches()) {
                var file = new AofFile(name, Long.parseLong(parts.group(1)));
                (name.endsWith(".incr.aof") ? increments : bases).add(file);
            }
        }
        if (bases.isEmpty() && increments.isEmpty()) {
            return AofManifest.EMPTY;
        }
        increments.sort(Comparator.comparingLong(AofFile::sequence));
        boolean clear =
                bases.size() == 1
                        && (increments.size() <= 1
                                || (bases.getFirst().sequence() == 1 && isComplete(increments)));
        return clear ? new AofManifest(bases.getFirst(), List.of(), increments) : null;
    }

    /// {@return whether the increments are numbered from 1 on without a gap}
    private static boolean isComplete(List<AofFile> increments) {
        return increments.getFirst().sequence() == 1
                && increments.getLast().sequence() == increments.size();
    }
}
