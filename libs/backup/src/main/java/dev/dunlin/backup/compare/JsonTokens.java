// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import dev.dunlin.formats.memory.Blob;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;

/// Gives a [Fingerprint] the tokens of a JSON document, because servers spell equal numbers and strings differently.
///
/// Clients can see the order of members, and whether a number is an integer. So both count.
final class JsonTokens {
    private static final JsonFactory PARSERS =
            JsonFactory.builder()
                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxStringLength(Integer.MAX_VALUE)
                                    .maxNameLength(Integer.MAX_VALUE)
                                    .build())
                    .build();

    private JsonTokens() {}

    static void add(Blob text, Fingerprint to) throws IOException {
        try (JsonParser parser =
                PARSERS.createParser(
                        new InputStreamReader(
                                new ByteBufferBackedInputStream(text.view()),
                                UTF_8.newDecoder()))) {
            while (parser.nextToken() != null) {
                to.next(Blob.of(token(parser).getBytes(UTF_8)));
            }
        } catch (JsonProcessingException | CharacterCodingException _) {
            to.member(text);
            to.doubt("its JSON text cannot be parsed");
        }
    }

    private static String token(JsonParser parser) throws IOException {
        JsonToken token = parser.currentToken();
        if (!token.isNumeric()) {
            return token.name() + " " + parser.getText();
        }
        // Redis and Dunlin store a longer integer as a double.
        return token == JsonToken.VALUE_NUMBER_INT
                        && parser.getBigIntegerValue().bitLength() <= Long.SIZE
                ? parser.getBigIntegerValue().toString()
                : Double.toString(parser.getDoubleValue());
    }
}
