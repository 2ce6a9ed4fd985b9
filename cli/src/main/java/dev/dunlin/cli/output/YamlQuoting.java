// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.output;

import com.fasterxml.jackson.dataformat.yaml.util.StringQuotingChecker;
import java.util.Locale;
import java.util.regex.Pattern;

/// Quotes every string that does not begin with a letter. Parsers disagree on which of those are numbers, times or dates: an id can be
/// `1e5` or `0x1f`, and YAML 1.1 reads `12:30` as 750.
final class YamlQuoting extends StringQuotingChecker.Default {
    private static final long serialVersionUID = 1;
    private static final Pattern LETTER = Pattern.compile("[A-Za-z]");

    @Override
    public boolean needToQuoteName(String name) {
        return needToQuoteValue(name);
    }

    /// Some parsers know words such as `yes` and `null` in any case.
    @Override
    public boolean needToQuoteValue(String value) {
        return !LETTER.matcher(value).lookingAt()
                || super.needToQuoteValue(value.toLowerCase(Locale.ROOT));
    }
}
