// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Records of Redis 8.10 and later, of Redis Enterprise and of Valkey 9.2. Most are built from descriptions.
class NewerFormatsTest {
    /// Template 7, with the fields `a` and `b`.
    private static final String TEMPLATE = "f2 07 02 0161 0162";

    /// Listpacks of `a b`, and of `7 1 x`.
    private static final String NAMES = "0d 0d000000 0200 816102 816202 ff";

    private static final String VALUES = "0e 0e000000 0300 0701 0101 817802 ff";

    private static byte[] file(String magic, String records) {
        return RdbText.unhex(RdbText.hex(RdbText.bytes(magic)) + records + "ff 0000000000000000");
    }

    private static RdbValue payload(String value) throws IOException {
        byte[] payload = RdbText.unhex(value + "0f00 0000000000000000");
        return DumpPayload.decode(payload, 0, payload.length, RdbLimits.DEFAULT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"REDIS0015", "VALKEY081"})
    void givenTheCurrentVersions_whenReadWithTheDefaults_thenTheyLoad(String magic)
            throws IOException {
        assertThat(RdbText.entries(file(magic, "00 016b 0176")))
                .containsExactly("0 6b 0 string 76");
        assertThat(RdbReader.isNewer(RdbText.bytes(magic))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1e 016b" + VALUES,
                "20 016b 07 c001 0178",
                "1d 016b 00" + NAMES + VALUES,
                "1d 016b 01 02 0161 0162" + VALUES,
                "1f 016b 00" + NAMES + "0131 0178",
                "1f 016b 01 02 0161 0162 0131 0178"
            })
    void givenATemplateHash_whenRead_thenItIsAnOrdinaryHashAndDamageIsAFormatError(String entry)
            throws IOException {
        byte[] file = file("REDIS0015", TEMPLATE + "fc 0900000000000000" + entry + "fe01" + entry);

        assertThat(RdbText.entries(file))
                .containsExactly("0 6b 9 hash 61=31 62=78", "1 6b 0 hash 61=31 62=78");
        var random = new Random(entry.hashCode());
        for (int i = 0; i < 500; i++) {
            byte[] damaged = Mutations.mutate(file, random);
            try {
                RdbText.entries(damaged);
            } catch (RdbFormatException e) {
                assertThat(e.offset()).isLessThanOrEqualTo(damaged.length);
            }
        }
    }

    @Test
    void givenAPayload_whenDecoded_thenItMustHaveItsOwnFields() throws IOException {
        assertThat(RdbText.value(payload("1d 00" + NAMES + VALUES))).isEqualTo("hash 61=31 62=78");
        assertThatThrownBy(() -> payload("1e" + VALUES)).hasMessageContaining("7 is not defined");
        assertThatThrownBy(() -> payload("1f 00" + NAMES + "0131"))
                .isInstanceOf(RdbFormatException.class);
    }

    @ParameterizedTest
    @CsvSource({
        TEMPLATE + TEMPLATE + ", 7 is defined twice",
        TEMPLATE + "20 016b 08 0131 0178, 8 is not defined",
        "f2 07 00, without fields",
        "f2 07 03 0131 0161 c001, with a field twice",
        "f2 07 81ffffffffffffffff, fields of a hash template announced",
        "f2 07 01 0161 1e 016b" + VALUES + ", 2 values for a hash template of 1",
        "f2 07 03 0161 0162 0163 1e 016b" + VALUES + ", 2 values for a hash template of 3",
        TEMPLATE + "1e 016b" + NAMES + ", do not begin with its id",
        "1d 016b 02" + NAMES + VALUES + ", unknown form 2",
    })
    void givenAnInconsistentTemplate_whenRead_thenTheReasonIsNamed(String records, String reason) {
        assertThatThrownBy(() -> RdbText.entries(file("REDIS0015", records)))
                .isInstanceOf(RdbFormatException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void givenMoreTemplatesThanTheLimit_whenRead_thenTheErrorNamesTheHeap() throws IOException {
        byte[] two = RdbText.unhex("01 01 0161 02 01 0162");
        var templates =
                new HashTemplates(
                        new RdbDecoder(new RdbInput(two, 0, two.length), RdbLimits.DEFAULT), 200);

        templates.readTemplate();

        assertThatThrownBy(templates::readTemplate).hasMessageContaining("raise DUNLIN_HEAP");
    }

    @ParameterizedTest
    @CsvSource({
        "REDIS0014, f2, unknown type or opcode 242",
        "REDIS0014, 1e, unknown type or opcode 30",
        "REDIS0015, 28, the key 'k' has the type 40 of RDB version 15",
        "REDIS0017, 22, the key 'k' has the type 34 of RDB version 17 (a set with member TTLs)",
        "REDIS0017, f100, the key 'k' has the opcode 241 of RDB version 17 (BLESS NO-EVICT)",
        "VALKEY081, 17, the key 'k' has the type 23 of RDB version 81 (a path hash)",
        "VALKEY081, 1e, the key 'k' has the type 30 of RDB version 81",
        "VALKEY081, f2, the opcode 242 of RDB version 81 (commands inside a sync without fork)",
    })
    void givenAnUnknownRecord_whenRead_thenKeyAndFeatureAreNamed(
            String magic, String code, String reason) {
        var source = RdbSource.of(new ByteArrayInputStream(file(magic, code + "016b 0176")));
        try (var reader = new RdbReader(source, new RdbLimits(100, 1, true, true))) {
            assertThatThrownBy(reader::next).hasMessageContaining(reason);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"6b05", "6b4143", "797fff"})
    void givenAHintOfRedisEnterprise_whenRead_thenItIsSkippedAndTheKeyKeepsItsTtl(String hint)
            throws IOException {
        String records =
                hint + "fe01" + hint + "fc 0900000000000000" + hint + "00 016b 0176" + hint;

        assertThat(RdbText.entries(file("REDIS0012", records))).containsExactly("1 6b 9 string 76");
    }

    @ParameterizedTest
    @CsvSource({"1f8b08, gzip", "504b0304, zip", "28b52ffd, zstd", "fd377a585a00, xz"})
    void givenACompressedFile_whenRead_thenTheErrorNamesTheFormat(String start, String name) {
        byte[] file = RdbText.unhex(start + "00".repeat(20));

        assertThat(RdbReader.isRdb(file)).isTrue();
        assertThatThrownBy(() -> RdbText.entries(file))
                .hasMessageContainingAll("compressed with " + name, "unpack");
    }
}
