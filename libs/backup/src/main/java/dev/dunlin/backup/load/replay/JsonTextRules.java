// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import dev.dunlin.formats.memory.Blob;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.util.Optional;

/// Decides whether a node can load the text of a JSON document. Valkey stores some that it cannot, such as strings that are not UTF-8.
final class JsonTextRules {
    /// The limits of a node for documents from files.
    private static final int DEPTH_MAX = 512;

    private static final int NUMBER_BYTES_MAX = 1 << 20;

    private static final JsonFactory JSON =
            JsonFactory.builder()
                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(Integer.MAX_VALUE)
                                    .maxNumberLength(NUMBER_BYTES_MAX)
                                    .maxStringLength(Integer.MAX_VALUE)
                                    .maxNameLength(Integer.MAX_VALUE)
                                    .build())
                    .build();

    private JsonTextRules() {}

    /// {@return why a node would refuse it} The reason quotes nothing of the document.
    static Optional<String> fault(Blob text) {
        var bytes = new ByteBufInputStream(Unpooled.wrappedBuffer(text.view()));
        try (JsonParser parser =
                JSON.createParser(new InputStreamReader(bytes, UTF_8.newDecoder()))) {
            do {
                JsonToken token = parser.nextToken();
                Optional<String> fault =
                        token == null ? Optional.of("is not valid JSON") : fault(parser, token);
                if (fault.isPresent()) {
                    return fault;
                }
            } while (!parser.getParsingContext().inRoot());
            return parser.nextToken() == null ? Optional.empty() : Optional.of("is not valid JSON");
        } catch (CharacterCodingException _) {
            return Optional.of("is not UTF-8");
        } catch (JsonProcessingException _) {
            return Optional.of("is not valid JSON");
        } catch (IOException e) {
            throw new UncheckedIOException("memory cannot fail", e);
        }
    }

    private static Optional<String> fault(JsonParser parser, JsonToken token) throws IOException {
        if (parser.getParsingContext().getNestingDepth() > DEPTH_MAX) {
            return Optional.of("has more than " + DEPTH_MAX + " levels");
        }
        if (token.isNumeric() && Double.isInfinite(Double.parseDouble(parser.getText()))) {
            return Optional.of("has a number that is out of range");
        }
        if ((token == JsonToken.VALUE_STRING || token == JsonToken.FIELD_NAME)
                && parser.getText()
                        .codePoints()
                        .anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
            return Optional.of("has an unpaired surrogate");
        }
        return Optional.empty();
    }
}
