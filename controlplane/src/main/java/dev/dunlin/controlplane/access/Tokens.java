// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.secrets.SecretLines;
import dev.dunlin.base.text.PlainText;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The content of a token file: lines `ROLE NAME TOKEN`, and comments that begin with `#`.
public final class Tokens {
    private static final Pattern BLANKS = Pattern.compile("\\s+");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._@-]{1,64}");
    private static final Pattern TOKEN = Pattern.compile("[!-~]{16,512}");
    private static final String TOKEN_RULE =
            "a token has 16 to 512 visible ASCII characters (openssl rand -hex 32 makes one)";

    /// No token is accepted.
    public static final Tokens NONE = new Tokens(List.of());

    private final Map<String, Caller> callers = new LinkedHashMap<>();

    /// What is wrong with the first entry that was left out; empty if none was.
    private String mistake = "";

    /// Takes the entries that are right.
    private Tokens(List<String> entries) {
        for (int index = 0; index < entries.size(); index++) {
            String entry = entries.get(index);
            try {
                add(BLANKS.split(entry, -1));
            } catch (IllegalArgumentException e) {
                if (mistake.isEmpty()) {
                    mistake =
                            "entry "
                                    + (index + 1)
                                    + ": "
                                    + e.getMessage()
                                    + PlainText.invisibleIn(entry);
                }
            }
        }
    }

    /// Throws `IllegalArgumentException` if there is no entry, or with the number of the entry that is wrong, but not its content.
    public static Tokens parse(SecretLines lines) {
        var tokens = valid(lines);
        require(tokens.mistake.isEmpty(), tokens.mistake);
        require(
                !tokens.callers.isEmpty(),
                "it is empty or has only comments; add a line ROLE NAME TOKEN");
        return tokens;
    }

    /// {@return the entries that are right, which may be none}
    public static Tokens valid(SecretLines lines) {
        return new Tokens(lines.entries());
    }

    private void add(String[] words) {
        require(words.length == 3, "write it as ROLE NAME TOKEN");
        Role role = Role.parse(words[0]).orElse(Role.NONE);
        require(role != Role.NONE, "the role must be viewer, operator or admin");
        require(NAME.matcher(words[1]).matches(), "a name has up to 64 letters, digits and ._@-");
        require(TOKEN.matcher(words[2]).matches(), TOKEN_RULE);
        require(!callers.containsKey(words[2]), "an earlier entry has the same token");
        callers.put(words[2], new Caller(words[1], role));
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /// {@return the token that a client sends: the only word of `lines` beside comments, or the first token if they
    /// are a token file}
    ///
    /// Throws `IllegalArgumentException` or [IOException] when they are neither.
    public static String toSend(SecretLines lines) throws IOException {
        if (lines.entries().stream().anyMatch(BLANKS.asPredicate())) {
            return parse(lines).first().orElseThrow();
        }
        List<String> words = lines.all();
        require(words.size() == 1, "it has several tokens; keep one");
        String token = words.getFirst();
        require(TOKEN.matcher(token).matches(), TOKEN_RULE + PlainText.invisibleIn(token));
        return token;
    }

    Optional<String> first() {
        return callers.keySet().stream().findFirst();
    }

    /// {@return the caller that owns the token. Every token is compared in full, so timing reveals
    /// nothing about a guess}
    Optional<Caller> ownerOf(String token) {
        byte[] shown = token.getBytes(UTF_8);
        Caller owner = null;
        for (var known : callers.entrySet()) {
            if (MessageDigest.isEqual(shown, known.getKey().getBytes(UTF_8))) {
                owner = known.getValue();
            }
        }
        return Optional.ofNullable(owner);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Tokens tokens && callers.equals(tokens.callers);
    }

    @Override
    public int hashCode() {
        return callers.hashCode();
    }

    /// Leaves out the tokens, because this is logged.
    @Override
    public String toString() {
        return "count=" + callers.size();
    }
}
