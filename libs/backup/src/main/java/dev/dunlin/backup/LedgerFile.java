// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.retention.HoldLedger;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Optional;

/// The `retention.json` of one backup, which has the fields of [HoldLedger]. Fields may be added; any other change needs a new name.
record LedgerFile(Store store, String folder) {
    static final String NAME = "retention.json";
    private static final int BYTES_MAX = 16 << 20;
    private static final ObjectMapper JSON =
            JsonMapper.builder()
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                    .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
                    .build();

    /// {@return empty if it is gone, archived or damaged} Retention then continues from an earlier one.
    Optional<HoldLedger> read(Progress progress) throws IOException {
        try (InputStream in = store.read(folder + NAME)) {
            Optional<HoldLedger> ledger = parse(in.readNBytes(BYTES_MAX));
            if (ledger.isEmpty()) {
                progress.note(
                        "warning: "
                                + store.address(folder + NAME)
                                + " is damaged, so holds may be missing; delete that file");
            }
            return ledger;
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (BackupException e) {
            return switch (e.kind()) {
                case NOT_FOUND, PRECONDITION -> Optional.empty();
                default -> throw e;
            };
        }
    }

    private static Optional<HoldLedger> parse(byte[] content) throws IOException {
        try {
            return Optional.ofNullable(JSON.readValue(content, HoldLedger.class));
        } catch (JacksonException | CharConversionException _) {
            return Optional.empty();
        }
    }

    void write(HoldLedger ledger) throws IOException {
        store.put(folder + NAME, JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(ledger));
    }
}
