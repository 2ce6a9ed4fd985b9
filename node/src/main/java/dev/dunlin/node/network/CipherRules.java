// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads `tls-protocols`, `tls-ciphers` and `tls-ciphersuites`, which are written in OpenSSL's words.
///
/// They can only narrow what a node offers: TLS 1.3, and TLS 1.2 with forward secrecy and authenticated encryption. All methods throw
/// [IllegalArgumentException] if nothing is left.
///
/// Pure.
final class CipherRules {
    static final String TLS_12 = "TLSv1.2";
    static final String TLS_13 = "TLSv1.3";
    static final List<String> SUITES_13 =
            List.of(
                    "TLS_AES_128_GCM_SHA256",
                    "TLS_AES_256_GCM_SHA384",
                    "TLS_CHACHA20_POLY1305_SHA256");

    private static final List<String> PROTOCOLS = List.of("tlsv1", "tlsv1.1", "tlsv1.2", "tlsv1.3");
    private static final String GROUPS_OF_ALL =
            "ALL DEFAULT HIGH TLSv1.2 ECDH ECDHE EECDH kECDHE kEECDH";

    /// @param words its names, and those of the groups that it belongs to
    private record Suite(String name, String openSslName, List<String> words) {}

    private static final List<Suite> SUITES_12 =
            Stream.of(
                            suites("AES_128_GCM_SHA256", "AES128-GCM-SHA256", "AES AESGCM AES128"),
                            suites("AES_256_GCM_SHA384", "AES256-GCM-SHA384", "AES AESGCM AES256"),
                            suites("CHACHA20_POLY1305_SHA256", "CHACHA20-POLY1305", "CHACHA20"))
                    .flatMap(List::stream)
                    .toList();

    private CipherRules() {}

    /// {@return the suites with this cipher for both kinds of certificate}
    private static List<Suite> suites(String cipher, String openSslCipher, String groups) {
        return Stream.of("ECDSA", "RSA")
                .map(key -> {
                    String name = "TLS_ECDHE_" + key + "_WITH_" + cipher;
                    String openSslName = "ECDHE-" + key + "-" + openSslCipher;
                    // `RSA` alone stands for the key exchange without forward secrecy.
                    String keyGroups = key.equals("RSA") ? "aRSA" : "aECDSA ECDSA";
                    return new Suite(
                            name,
                            openSslName,
                            words(
                                    String.join(
                                            " ",
                                            name,
                                            openSslName,
                                            keyGroups,
                                            groups,
                                            GROUPS_OF_ALL)));
                })
                .toList();
    }

    static List<String> protocols(String text) {
        List<String> wanted = text.isBlank() ? PROTOCOLS : words(text.toLowerCase(Locale.ROOT));
        List<String> offered =
                Stream.of(TLS_12, TLS_13)
                        .filter(each -> wanted.contains(each.toLowerCase(Locale.ROOT)))
                        .toList();
        if (offered.isEmpty() || !PROTOCOLS.containsAll(wanted)) {
            throw new IllegalArgumentException("tls-protocols must be TLSv1.2, TLSv1.3 or both");
        }
        return offered;
    }

    /// {@return the suites of TLS 1.3, the preferred one first}
    static List<String> suites13(String text) {
        List<String> chosen =
                text.isBlank()
                        ? SUITES_13
                        : words(text).stream().filter(SUITES_13::contains).distinct().toList();
        if (chosen.isEmpty()) {
            throw new IllegalArgumentException(
                    "tls-ciphersuites must name one of " + String.join(", ", SUITES_13));
        }
        return chosen;
    }

    /// {@return the suites of TLS 1.2, the preferred one first} A word adds suites; `-` removes
    /// them, `!` removes them permanently, and `+` moves them to the end.
    static List<String> suites12(String text) {
        List<Suite> chosen = new ArrayList<>();
        List<Suite> allowed = new ArrayList<>(SUITES_12);
        for (String word : words(text.isBlank() ? "DEFAULT" : text.replace("@", ":@"))) {
            List<String> parts = words(word.replaceFirst("^[-!]", "").replace('+', ' '));
            Predicate<Suite> meant = suite -> suite.words().containsAll(parts);
            switch (word.charAt(0)) {
                case '!' -> {
                    allowed.removeIf(meant);
                    chosen.removeIf(meant);
                }
                case '-' -> chosen.removeIf(meant);
                case '+' -> chosen.sort(Comparator.comparing(meant::test));
                case '@' -> {
                    if (word.equals("@STRENGTH")) {
                        chosen.sort(
                                Comparator.comparing(suite -> suite.words().contains("AES128")));
                    } else if (!word.matches("@SECLEVEL=[012]")) {
                        throw new IllegalArgumentException(
                                "tls-ciphers cannot have " + word + "; name the ciphers instead");
                    }
                }
                default ->
                        chosen.addAll(
                                allowed.stream()
                                        .filter(meant)
                                        .filter(suite -> !chosen.contains(suite))
                                        .toList());
            }
        }
        if (chosen.isEmpty()) {
            throw new IllegalArgumentException(
                    "tls-ciphers must allow one of "
                            + SUITES_12.stream()
                                    .map(Suite::openSslName)
                                    .collect(Collectors.joining(", ")));
        }
        return chosen.stream().map(Suite::name).toList();
    }

    private static List<String> words(String text) {
        return Stream.of(text.split("[:, ]", -1)).filter(word -> !word.isEmpty()).toList();
    }
}
