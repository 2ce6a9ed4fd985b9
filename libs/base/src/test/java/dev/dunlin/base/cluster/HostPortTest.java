// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPortTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.1:7000,                 10.0.0.1:7000",
        "db.example:7000,               db.example:7000",
        "[::1]:7000,                    [::1]:7000",
        "::1:7000,                      [::1]:7000",
        "0:0:0:0:0:0:0:1:7000,          [::1]:7000",
        "[0:0:0:0:0:0:0:0]:7000,        [::]:7000",
        "[2001:0DB8:0:0:1:0:0:1]:7000,  [2001:db8::1:0:0:1]:7000",
        "[0:0:1:0:0:0:1:1]:7000,        [0:0:1::1:1]:7000",
        "[10:0:1:10:0:1:1:1]:7000,      [10:0:1:10:0:1:1:1]:7000",
        "[fd00:0:0:0:0:0:0:0]:7000,     [fd00::]:7000",
        "[FE80:0::1%nic9]:7000,         [fe80::1%nic9]:7000",
        "[::ffff:10.0.0.1]:7000,        10.0.0.1:7000"
    })
    void givenAnySpelling_whenParsed_thenItIsOneAddress(String text, String canonical) {
        assertThat(HostPort.parse(text))
                .hasToString(canonical)
                .isEqualTo(HostPort.parse(canonical));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "7000",
                ":7000",
                "a:",
                "a:0",
                "a:+1",
                "a:65536",
                "u@a:1",
                "::1",
                "fd00::12",
                "[::1]",
                "[::1:7000",
                "::1]:7000",
                "[]:1",
                "a:b:1"
            })
    void givenTextWithoutHostOrPort_whenParsed_thenItIsNoAddress(String text) {
        assertThat(HostPort.parse(text)).isNull();
    }

    @Test
    void givenHosts_whenAskedForLoopback_thenTheSpellingDoesNotMatter() {
        assertThat(List.of("localhost", "127.0.0.2", "::1", "0:0:0:0:0:0:0:1", "::ffff:7f00:1"))
                .allMatch(Hosts::isLoopback);
        assertThat(List.of("", "127.example", "::11", "10.0.0.1")).noneMatch(Hosts::isLoopback);
    }
}
