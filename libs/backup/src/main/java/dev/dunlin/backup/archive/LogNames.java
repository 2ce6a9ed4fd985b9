// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import java.util.HexFormat;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The paths of an archive's log in its store. Pure.
final class LogNames {
    static final String ROOT = "log/";
    static final String CLAIMS = ROOT + "claims/";
    static final int SEGMENTS_IN_FOLDER = 4096;

    private static final int DIGITS = 12;
    private static final String CLAIM_TEXT = "\\d{12}-[0-9a-f]{16}";
    static final Predicate<String> FOLDER = Pattern.compile("\\d{8}/").asMatchPredicate();
    static final Predicate<String> SEGMENT = Pattern.compile("\\d{12}\\.gz").asMatchPredicate();
    static final Predicate<String> CLAIM = Pattern.compile(CLAIM_TEXT).asMatchPredicate();
    static final Predicate<String> PROPOSAL =
            Pattern.compile("\\d{12}\\.proposal-" + CLAIM_TEXT).asMatchPredicate();

    private LogNames() {}

    static String folderOf(long sequence) {
        return String.format(Locale.ROOT, "%s%08d/", ROOT, sequence / SEGMENTS_IN_FOLDER);
    }

    /// {@return how the names of a segment and of its proposals begin}
    static String prefixOf(long sequence) {
        return String.format(Locale.ROOT, "%012d", sequence);
    }

    static String pathOf(long sequence) {
        return folderOf(sequence) + prefixOf(sequence) + ".gz";
    }

    static String proposalOf(long sequence, String claim) {
        return folderOf(sequence) + prefixOf(sequence) + ".proposal-" + claim;
    }

    /// {@return a name that sorts after those of all claims with a lower number}
    static String claimOf(long number, long writerId) {
        return prefixOf(number) + "-" + HexFormat.of().toHexDigits(writerId);
    }

    /// {@return the number in the name of a segment, a proposal or a claim}
    static long numberOf(String name) {
        return Long.parseLong(name.substring(0, DIGITS));
    }
}
