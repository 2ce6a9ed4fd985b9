// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.RedisServer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaOptionsTest {
    @TempDir private Path directory;

    private final ReplicaOptions options = new ReplicaOptions();

    @Test
    void givenWhatRedisSends_whenAccepted_thenItIsKnown() {
        assertThat(options.accept(List.of("listening-port", "7005"))).isEmpty();
        assertThat(options.accept(List.of("IP-address", "10.0.0.9"))).isEmpty();
        assertThat(options.accept(List.of("capa", "eof", "capa", "psync2", "capa", "new")))
                .isEmpty();
        assertThat(options.accept(List.of("rdb-only", "1"))).isEmpty();
        assertThat(options.accept(List.of("rdb-filter-only", ""))).isEmpty();
        assertThat(options.accept(List.of())).isEmpty();

        assertThat(options.listeningPort()).isEqualTo(7005);
        assertThat(options.ipAddress()).contains("10.0.0.9");
        assertThat(options.eof()).isTrue();
        assertThat(options.psync2()).isTrue();
        assertThat(options.rdbOnly()).isTrue();
    }

    /// What the servers send, as it was seen on the wire.
    @ParameterizedTest
    @CsvSource({
        "capa eof capa psync2, COMMON",
        "capa eof capa psync2 capa rdb-channel-repl, REDIS",
        "capa eof capa psync2 version 8.1.8, COMMON",
        "capa eof capa psync2 version 9.1.2, VALKEY",
        "capa eof capa psync2 capa dunlin-field-times version 9.0.0, REDIS",
        "version unstable, COMMON",
    })
    void givenAReplica_whenItSaysWhatItIs_thenItGetsTheFormatThatItReads(
            String words, DataFormat format) {
        assertThat(options.accept(List.of(words.split(" ")))).isEmpty();
        assertThat(options.format()).isEqualTo(format);
    }

    @ParameterizedTest
    @CsvSource({
        "capa eof rdb-only 1, REDIS, false, REDIS",
        "capa eof rdb-only 1, VALKEY, false, VALKEY",
        "listening-port 10007, REDIS, false, REDIS",
        "capa eof capa psync2, REDIS, false,",
        "capa eof capa psync2, REDIS, true, REDIS",
        "capa eof capa psync2, COMMON, false, COMMON",
        "capa eof capa psync2 version 8.1.8, REDIS, true,",
        "capa eof capa psync2 version 9.1.2, REDIS, false, VALKEY",
        "capa psync2 capa dunlin-field-times, COMMON, false, REDIS",
    })
    void givenFieldTtls_whenAReaderAsksForThem_thenItLosesThemOnlyOnRequest(
            String words, DataFormat configured, boolean assumed, @Nullable DataFormat format) {
        options.accept(List.of(words.split(" ")));

        assertThat(options.formatForFieldTtls(configured, assumed).orElse(null)).isEqualTo(format);
    }

    @ParameterizedTest
    @CsvSource({
        "capa eof rdb-only 1, REDIS, true",
        "capa psync2 capa rdb-channel-repl, REDIS, false",
        "capa psync2 capa rdb-channel-repl, REDIS_8_8, true",
        "capa psync2 version 9.1.2, REDIS_8_8, false",
        "capa psync2 capa dunlin-field-times, REDIS_8_8, false",
        "capa psync2 capa dunlin-field-times capa dunlin-rdb-14, COMMON, true",
    })
    void givenDataOfRedis88_whenAReaderAsksForIt_thenOnlyOneThatMayReadItGetsIt(
            String words, DataFormat configured, boolean reads) {
        options.accept(List.of(words.split(" ")));

        assertThat(options.readsRedis88(configured)).isEqualTo(reads);
    }

    @Test
    void givenMistakes_whenAnswered_thenTheErrorsAreRediss() throws Exception {
        try (var redis = RedisServer.below(directory)) {
            for (List<String> wrong :
                    List.of(
                            List.of("listening-port"),
                            List.of("Foo", "1"),
                            List.of("listening-port", "x"),
                            List.of("rdb-only", "2"),
                            List.of("rdb-only", "x"),
                            List.of("rdb-filter-only", "keys"),
                            List.of("ip-address", "h".repeat(300)),
                            List.of("capa", "eof", "foo", "1"))) {
                assertThat(options.accept(wrong).map(error -> "-" + error))
                        .as(wrong.toString())
                        .contains(redis.ask(Programs.words("REPLCONF", wrong)));
            }
        }
    }
}
