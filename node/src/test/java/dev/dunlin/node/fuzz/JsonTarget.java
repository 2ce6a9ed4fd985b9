// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The first line of an input is a path, and the rest is a document.
final class JsonTarget implements FuzzTarget {
    private static final List<String> READS =
            List.of(
                    "GET k {}",
                    "TYPE k {}",
                    "RESP k {}",
                    "OBJKEYS k {}",
                    "STRLEN k {}",
                    "ARRINDEX k {} 1");

    /// The second argument is the document itself.
    private static final List<String> INSERTS =
            List.of("SET k {} {}", "MSET k {} {}", "MERGE k {} {}", "ARRINSERT k {} 0 {}");

    private static final List<String> WRITES =
            List.of(
                    "DEL k {}",
                    "CLEAR k {}",
                    "TOGGLE k {}",
                    "NUMMULTBY k {} 2.5",
                    "STRAPPEND k {} \"x\"",
                    "ARRPOP k {} 0",
                    "ARRTRIM k {} 1 1");

    private static final String PATHS =
            """
            $
            .
            .o.a
            r[-1]
            $.new
            $..*
            $..a
            $['a',"\\u0073"]
            $.r[0,2,0]
            $.r[-1:0:-2]
            $..[?(@>1 && @<=3 || !(@.a))]
            $[?(@.a!=$.r[*])]
            $..[?(@ =~ "(?i)^h.{1,3}$")]
            $[?@==null || @==true || @=='x' || @==[1]]
            $[?length(@)>1 && count(@.*)>0 || value(@.a)==2.5]
            $[?match(@,'h.') || search(@,'[a-z]')]
            """;

    private static final String DOCUMENTS =
            """
            {"a":1,"s":"h\\u00e9","b":true,"r":[1,2,3],"o":{"a":2.5,"z":null},"e":[]}
            [[{"a":{"a":[false]}}], -0.0, 1e308, 18446744073709551615, "\\ud83d\\ude00\\n\303\251"]
            2
            """;

    private final CheckedNode node = new CheckedNode();

    @Override
    public List<byte[]> samples() {
        List<String> all = new ArrayList<>();
        PATHS.lines()
                .forEach(path ->
                        DOCUMENTS.lines().forEach(document -> all.add(path + "\n" + document)));
        // An object that has an index, and a document near the limit of depth.
        all.add(
                IntStream.range(0, 65)
                        .mapToObj(i -> "\"m" + i + "\":1")
                        .collect(Collectors.joining(",", "$.m7\n{", "}")));
        all.add("$[0]\n" + "[".repeat(126) + "]".repeat(126));
        return all.stream().map(Samples::bytes).toList();
    }

    @Override
    public boolean run(byte[] input) {
        String[] parts = Samples.text(input).split("\n", 2);
        return node.withoutLeak(() -> run(parts[0], parts.length == 2 ? parts[1] : ""));
    }

    private boolean run(String path, String document) throws IOException {
        if (node.call("JSON.SET original $ {}", document).isError()) {
            assertThat(node.require("DBSIZE").integer()).isZero();
            return false;
        }
        Reply before = checkText("original");
        node.require("COPY original k");
        Reply matches = node.call("JSON.TYPE k {}", path);
        // Each match gets a copy of the document, so the work grows with their product.
        boolean small = (long) matches.elements().size() * document.length() <= 64 << 10;
        if (small) {
            READS.forEach(command -> node.call("JSON." + command, path));
            INSERTS.forEach(command -> write(before, command, path, document));
        }
        WRITES.forEach(command -> write(before, command, path));
        assertThat(node.require("JSON.GET original")).as("another key").isEqualTo(before);
        node.require("DEL k text");
        node.checkValues();
        return true;
    }

    private void write(Reply before, String command, Object... arguments) {
        Reply reply = node.call("JSON." + command, arguments);
        if (node.require("JSON.GET k").equals(before)) {
            return;
        }
        assertThat(reply.isError()).as("%s has changed the document: %s", command, reply).isFalse();
        if (node.require("EXISTS k").integer() == 1) {
            checkText("k");
        }
        node.require("COPY original k REPLACE");
    }

    /// {@return the text of a document} Files have that text, so it must give the same document again.
    private Reply checkText(String key) {
        Reply text = node.require("JSON.GET {}", key);
        node.require("JSON.SET text $ {}", text.string());
        assertThat(node.require("JSON.GET text")).isEqualTo(text);
        return text;
    }

    @Override
    public void close() {
        node.close();
    }
}
