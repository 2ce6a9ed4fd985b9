// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Locale;
import java.util.regex.Pattern;

/// What `clusterctl` reports to nodes when a restore, an import or a merge starts, and again when it ends (ADR 119).
///
/// @param id the same in both reports
public record LoadReport(String id, State state, Subject subject, Counts counts) {
    /// The option of CLUSTER DURABILITY that carries it. A restore needs that command anyway, to hold slots.
    public static final String OPTION = "report-load";

    /// More than any text of [#encode].
    public static final int TEXT_BYTES_MAX = 4096;

    private static final Pattern ID = Pattern.compile("[0-9a-f]{1,32}");
    private static final int NAME_CHARS_MAX = 80;
    private static final int TEXT_CHARS_MAX = 250;

    /// The login of a URL or an address, and the query of a URL. A password may contain any character, so the last `@` ends it.
    private static final Pattern CREDENTIALS =
            Pattern.compile("(?<=://)[^/:]*:.*@|(?<=://)[^/]*@|^[^/:]*:(?!//).*@");

    private static final Pattern QUERY = Pattern.compile("(://[^?]*)\\?.*");

    public enum State {
        STARTED,
        SUCCEEDED,
        FAILED,
        INTERRUPTED
    }

    public enum Action {
        RESTORE,
        /// A restore of the values that keys had before some writes of an archive.
        UNDO,
        IMPORT,
        /// That of a set-aside copy.
        MERGE
    }

    /// What is loaded. Long texts are cut.
    ///
    /// @param caller the account that runs `clusterctl`, by its own word
    /// @param source loses any credentials
    /// @param dataMs the Unix time up to which the source has the writes; 0 if that is not known
    /// @param slots as in `0-99 120`
    /// @param replaces whether the keys of the slots are deleted first
    public record Subject(
            Action action,
            String caller,
            String source,
            long dataMs,
            String slots,
            boolean replaces) {
        public Subject {
            caller = name(caller);
            source = cut(withoutCredentials(printable(source)), TEXT_CHARS_MAX);
            slots = cut(slots.replaceAll("[^0-9. -]", ""), TEXT_CHARS_MAX);
        }
    }

    /// The first three count what was sent so far. The others are from the preview, and negative if they are not known.
    ///
    /// @param commands those of a log
    /// @param kept keys that were left out because the target has them
    /// @param estimated whether the preview has used a sample
    public record Counts(
            long written,
            long commands,
            long kept,
            long overwritten,
            long deleted,
            boolean estimated) {}

    public LoadReport {
        if (!ID.matcher(id).matches()) {
            throw new IllegalArgumentException("the id of a load is not hexadecimal");
        }
    }

    /// @throws IllegalArgumentException if it is not a text of [#encode]
    public static LoadReport parse(String text) {
        Fields fields = Fields.parse(text);
        return new LoadReport(
                fields.text("id"),
                State.valueOf(fields.text("state").toUpperCase(Locale.ROOT)),
                new Subject(
                        Action.valueOf(fields.text("action").toUpperCase(Locale.ROOT)),
                        unescaped(fields.text("caller")),
                        unescaped(fields.text("source")),
                        fields.number("data-time"),
                        unescaped(fields.text("slots")),
                        fields.flag("replaces")),
                new Counts(
                        fields.number("written"),
                        fields.number("commands"),
                        fields.number("kept"),
                        fields.number("overwritten"),
                        fields.number("deleted"),
                        fields.flag("estimated")));
    }

    /// {@return one word of ASCII}
    public String encode() {
        return new Fields()
                .add("id", id)
                .add("state", state.name().toLowerCase(Locale.ROOT))
                .add("action", subject.action.name().toLowerCase(Locale.ROOT))
                .add("caller", escaped(subject.caller))
                .add("source", escaped(subject.source))
                .add("data-time", subject.dataMs)
                .add("slots", escaped(subject.slots))
                .add("replaces", subject.replaces)
                .add("written", counts.written)
                .add("commands", counts.commands)
                .add("kept", counts.kept)
                .add("overwritten", counts.overwritten)
                .add("deleted", counts.deleted)
                .add("estimated", counts.estimated)
                .encode();
    }

    static String name(String text) {
        return cut(printable(text), NAME_CHARS_MAX);
    }

    static String escaped(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    static String unescaped(String text) {
        return URLDecoder.decode(text, UTF_8);
    }

    private static String withoutCredentials(String source) {
        return QUERY.matcher(CREDENTIALS.matcher(source).replaceAll("")).replaceFirst("$1");
    }

    private static String printable(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "_");
    }

    private static String cut(String text, int charsMax) {
        return text.length() <= charsMax ? text : text.substring(0, charsMax - 3) + "...";
    }
}
