// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RequestParserTest {
    @Test
    void givenRequestsInPieces_whenParsed_thenTheyAreWhatWasSent() {
        Seeds.forEach(20, RequestParserTest::check);
    }

    @Test
    void givenANegativeCountThatIsPositiveAsAnInt_whenParsed_thenItIsSkipped() {
        byte[] bytes = "*-4294967295\r\n*1\r\n$4\r\nPING\r\n".getBytes(ISO_8859_1);

        assertThat(parse(bytes, new Random(1))).containsExactly(List.of("PING"));
    }

    private static void check(Random random) {
        List<List<String>> sent = new ArrayList<>();
        var bytes = new StringBuilder();
        for (int i = 0; i < 20; i++) {
            List<String> request = new ArrayList<>();
            int arguments = 1 + random.nextInt(random.nextBoolean() ? 5 : 3000);
            bytes.append('*').append(arguments).append("\r\n");
            for (int j = 0; j < arguments; j++) {
                String argument = "x" + i + "-" + j + "y".repeat(random.nextInt(10));
                request.add(argument);
                bytes.append('$').append(argument.length()).append("\r\n");
                bytes.append(argument).append("\r\n");
            }
            sent.add(request);
        }

        assertThat(parse(bytes.toString().getBytes(ISO_8859_1), random)).isEqualTo(sent);
    }

    /// Parses bytes that arrive in pieces. The buffer is another one each time, as it is when it grows.
    private static List<List<String>> parse(byte[] bytes, Random random) {
        List<List<String>> result = new ArrayList<>();
        var parser = new RequestParser();
        var requests = new Requests();
        int consumed = 0;
        int arrived = 0;
        while (consumed < bytes.length) {
            arrived = Math.min(bytes.length, arrived + 1 + random.nextInt(2000));
            if (arrived - consumed < parser.bytesNeeded()) {
                continue;
            }
            ByteBuf buffer = Unpooled.directBuffer(arrived - consumed);
            buffer.writeBytes(bytes, consumed, arrived - consumed);
            long from = buffer.memoryAddress();
            requests.clear();
            long end = parser.parse(requests, from, from + arrived - consumed, 1000, true);
            assertThat(parser.error()).isNull();
            for (int i = 0; i < requests.count(); i++) {
                result.add(arguments(requests, i, buffer));
            }
            consumed += (int) (end - from);
            buffer.release();
        }
        return result;
    }

    private static List<String> arguments(Requests requests, int request, ByteBuf buffer) {
        List<String> arguments = new ArrayList<>();
        int first = requests.firstArgument(request);
        for (int i = first; i < first + requests.argumentCount(request); i++) {
            int at = (int) (requests.address(i) - buffer.memoryAddress());
            arguments.add(buffer.toString(at, requests.bytes(i), ISO_8859_1));
        }
        return arguments;
    }
}
