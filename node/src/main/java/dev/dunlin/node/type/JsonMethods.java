// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import dev.dunlin.formats.rdb.JsonRecord;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.ValueSlice;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonParser;
import dev.dunlin.store.value.json.JsonPrinter;
import java.util.function.Consumer;

/// JSON documents, saved as text, which every version of RedisJSON and Valkey's module read.
enum JsonMethods implements TypeMethods.Inline<ValueSlice.OfJson> {
    INSTANCE;

    /// The text counts and not the block, whose layout depends on the document's history.
    @Override
    public void digest(Values values, int ref, long entry, Digest digest) {
        digest.mix(Digest.MODULE);
        withText(values.jsonPrinter(), entry, text -> digest.mix(text.address(), text.bytes()));
    }

    @Override
    public RdbType rdbType(Keyspace keyspace, DataFormat format, long entry) {
        return RdbType.MODULE;
    }

    @Override
    public void write(RdbOutput to, long entry) {
        // Not the printer of commands, because a snapshot may need the old value in the middle of
        // one.
        withText(
                new JsonPrinter(to.keyspace().outputScratch()),
                entry,
                text -> JsonRecord.write(to.encoder(), to.out(), text.address(), text.bytes()));
    }

    @Override
    public boolean writesInPieces(long entry) {
        return false;
    }

    private static void withText(JsonPrinter printer, long entry, Consumer<JsonPrinter> use) {
        JsonDocument document = new JsonDocument().open(Entry.value(entry));
        try {
            printer.begin(null, JsonPrinter.TEXT_BYTES_MAX).value(document, document.root());
            use.accept(printer);
        } finally {
            printer.release();
        }
    }

    @Override
    public boolean load(LoadTarget to, ValueSlice.OfJson slice) {
        JsonParser parser = to.values.jsonParser();
        try {
            JsonDocument document = parser.parse(slice.text());
            document.copyTo(to.block(ValueKind.JSON, document.usedBytes()));
            return true;
        } finally {
            parser.release();
        }
    }
}
