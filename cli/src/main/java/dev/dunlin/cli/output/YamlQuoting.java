// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.output;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator.Feature;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.fasterxml.jackson.dataformat.yaml.util.StringQuotingChecker;
import java.io.IOException;
import java.util.Locale;
import java.util.regex.Pattern;

/// Quotes every string that does not begin with a letter. Parsers disagree on which of those are numbers, times or dates: an id can be
/// `1e5` or `0x1f`, and YAML 1.1 reads `12:30` as 750. Control characters and line separators survive only in double quotes.
final class YamlQuoting extends StringQuotingChecker.Default {
    private static final long serialVersionUID = 1;
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z][^\\p{C}\\p{Zl}\\p{Zp}]*");

    /// Jackson would write several lines as a block, which does not preserve all kinds of line breaks.
    private static final class QuotedLines extends JsonSerializer<String> {
        @Override
        public void serialize(String text, JsonGenerator out, SerializerProvider provider)
                throws IOException {
            ((YAMLGenerator) out).configure(Feature.MINIMIZE_QUOTES, !text.contains("\n"));
            out.writeString(text);
        }
    }

    static ObjectMapper mapper() {
        YAMLFactory factory =
                YAMLFactory.builder()
                        .disable(Feature.WRITE_DOC_START_MARKER)
                        .enable(Feature.MINIMIZE_QUOTES)
                        .stringQuotingChecker(new YamlQuoting())
                        .build();
        return new YAMLMapper(factory)
                .registerModule(new SimpleModule().addSerializer(String.class, new QuotedLines()));
    }

    @Override
    public boolean needToQuoteName(String name) {
        return needToQuoteValue(name);
    }

    /// Some parsers know words such as `yes` and `null` in any case.
    @Override
    public boolean needToQuoteValue(String value) {
        return !PLAIN.matcher(value).matches()
                || super.needToQuoteValue(value.toLowerCase(Locale.ROOT));
    }
}
