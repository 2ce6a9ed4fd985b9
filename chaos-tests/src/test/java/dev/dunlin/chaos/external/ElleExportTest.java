// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.external;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ElleExportTest {
    private static final String HISTORY =
            """
            {}
            {"i":0,"t":10,"p":7,"k":"invoke","w":"list-append","f":"txn","key":"a","v":"a0:5 r1"}
            {"i":1,"t":11,"p":8,"k":"invoke","w":"counter","f":"read","key":"c"}
            {"i":2,"t":12,"p":7,"k":"info","w":"list-append","f":"txn","key":"a"}
            {"i":3,"t":13,"p":8,"k":"ok","w":"counter","f":"read","key":"c","v":"0"}
            {"i":4,"t":14,"p":7,"k":"invoke","w":"list-append","f":"txn","key":"a","v":"a0:6 r0 r1"}
            {"i":5,"t":15,"p":7,"k":"ok","w":"list-append","f":"txn","key":"a","v":"2|5,6|"}
            {"i":6,"t":16,"p":7,"k":"invoke","w":"list-append","f":"txn","key":"b","v":"a0:5"}
            {"i":7,"t":17,"p":7,"k":"fail","w":"list-append","f":"txn","key":"b"}
            """;

    @Test
    void givenTransactions_whenExported_thenEachListHasANumberAndInfoEndsAProcess(
            @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("checked.jsonl"), HISTORY);
        Path export = folder.resolve("elle-list-append.json");

        assertThat(ElleExport.write(file, folder)).containsExactly(export);
        assertThat(Files.readString(export))
                .isEqualToIgnoringWhitespace(
                        """
                        [{"index":0,"time":10,"process":0,"type":"invoke","f":"txn","value":[["append",0,5],["r",1,null]]},
                         {"index":1,"time":12,"process":0,"type":"info","f":"txn","value":[["append",0,5],["r",1,null]]},
                         {"index":2,"time":14,"process":1,"type":"invoke","f":"txn","value":[["append",0,6],["r",0,null],["r",1,null]]},
                         {"index":3,"time":15,"process":1,"type":"ok","f":"txn","value":[["append",0,6],["r",0,[5,6]],["r",1,[]]]},
                         {"index":4,"time":16,"process":1,"type":"invoke","f":"txn","value":[["append",2,5]]},
                         {"index":5,"time":17,"process":1,"type":"fail","f":"txn","value":[["append",2,5]]}]
                        """);
    }

    @Test
    void givenNoListAppend_whenExported_thenNoFileIsWritten(@TempDir Path folder)
            throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("checked.jsonl"), HISTORY.replace("list-append", "queue"));

        assertThat(ElleExport.write(file, folder.resolve("out"))).isEmpty();
        assertThat(folder.resolve("out")).isEmptyDirectory();
    }
}
