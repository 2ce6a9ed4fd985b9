// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.path;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.benchmarks.path.Turn.Call;
import org.junit.jupiter.api.Test;

class TurnTest {
    @Test
    void givenRepeatedAndNativeCalls_whenCounted_thenCodeCountsOnceAndSystemCallsEachTime() {
        Turn turn =
                Turn.parse(
                        String.join(
                                " ",
                                "dev.dunlin.Table.find,(I)I,30",
                                "dev.dunlin.Table.find,(I)I,30",
                                "dev.dunlin.Table.find,(J)I,40",
                                "java.lang.System.nanoTime,()J,0",
                                "io.netty.channel.unix.Socket.sendAddress,(JII)I,5",
                                "io.netty.channel.unix.Socket.sendAddress,(IJII)I,0",
                                "io.netty.channel.unix.Socket.sendAddress,(IJII)I,0"));

        assertThat(turn.methods("dev.dunlin.")).isEqualTo(2);
        assertThat(turn.codeBytes()).isEqualTo(75);
        assertThat(turn.count(Call::isSystemCall)).isEqualTo(2);
        assertThat(turn.count(Call::readsClock)).isEqualTo(1);
    }
}
