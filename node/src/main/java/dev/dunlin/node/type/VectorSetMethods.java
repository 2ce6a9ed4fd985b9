// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import static dev.dunlin.formats.rdb.VectorSetFormat.MODULE_ID;
import static dev.dunlin.formats.rdb.VectorSetFormat.WITH_ATTRIBUTES;
import static dev.dunlin.formats.rdb.VectorSetFormat.WITH_MATRIX;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.ModuleData;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.ValueSlice;
import dev.dunlin.formats.rdb.VectorSetFormat;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.VectorLayout;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.vector.VectorSetValue;

/// Vector sets, saved as [VectorSetFormat] describes. Their [#partForm] is the bytes of a vector.
enum VectorSetMethods implements TypeMethods<ValueSlice.OfVectorSet> {
    INSTANCE;

    @Override
    public void digest(Values values, int ref, long entry, Digest digest) {
        VectorSetValue set = values.vectorSets().open(ref);
        Digest all = digest.part();
        all.xor(
                all.part()
                        .mix(Integer.toString(set.size()))
                        .mix(Integer.toString(set.dimension())));
        set.forEach(element -> {
            Digest part = all.part().mix(set.vectorAddress(element), set.vectorBytes());
            part.mix(set.nameAddress(element), set.nameBytes(element));
            if (set.attributeBytes(element) > 0) {
                part.mix(set.attributeAddress(element), set.attributeBytes(element));
            }
            all.xor(part);
        });
        digest.mix(Digest.MODULE).xor(all);
    }

    @Override
    public RdbType rdbType(Keyspace keyspace, DataFormat format, long entry) {
        return RdbType.MODULE;
    }

    @Override
    public long partForm(DataFormat format, long entry) {
        return VectorLayout.vectorBytes(Entry.value(entry));
    }

    @Override
    public void write(RdbOutput to, long entry) {
        long value = Entry.value(entry);
        int dimension = Memory.getInt(value + VectorLayout.DIMENSION);
        int inputDimension = Memory.getInt(value + VectorLayout.INPUT_DIMENSION);
        int links = Memory.getShort(value + VectorLayout.LINKS);
        to.length(MODULE_ID);
        number(to, dimension);
        number(to, to.partCount(entry));
        number(to, links << 8 | Memory.getByte(value + VectorLayout.QUANTIZATION));
        number(to, WITH_ATTRIBUTES | (inputDimension > 0 ? WITH_MATRIX : 0));
        if (inputDimension > 0) {
            number(to, inputDimension);
            to.length(ModuleData.STRING);
            to.length(VectorLayout.matrixBytes(value));
            float scale = VectorSetFormat.reductionScale(inputDimension);
            for (int i = 0; i < dimension; i++) {
                for (int j = 0; j < inputDimension; j++) {
                    to.out().writeFloatLE(VectorSetFormat.reductionWeight(i, j, scale));
                }
            }
        }
    }

    @Override
    public void writePart(RdbOutput to, long form, int part) {
        int vectorBytes = (int) form;
        long entry = to.address(part);
        long content = Entry.value(entry);
        int attributeBytes = Memory.getInt(content + VectorLayout.ATTRIBUTE_BYTES);
        int top = Memory.getByte(content + VectorLayout.TOP);
        string(to, Entry.key(entry), Entry.keyBytes(entry));
        long attribute = content + Entry.valueBytes(entry) - attributeBytes;
        string(to, attribute, attributeBytes);
        string(to, content + VectorLayout.VECTOR, vectorBytes);
        int numbers = 3;
        for (int i = 0; i <= top; i++) {
            numbers += 2 + VectorLayout.count(VectorLayout.layer(content, vectorBytes, i));
        }
        number(to, numbers);
        number(to, Memory.getLong(content + VectorLayout.ID));
        number(to, top);
        for (int i = 0; i <= top; i++) {
            long layer = VectorLayout.layer(content, vectorBytes, i);
            int count = VectorLayout.count(layer);
            number(to, count);
            number(to, VectorLayout.room(layer));
            for (int j = 0; j < count; j++) {
                int linked = Memory.getInt(VectorLayout.link(layer, j));
                long of = Entry.value(to.address(linked));
                number(to, Memory.getLong(of + VectorLayout.ID));
            }
        }
        number(
                to,
                (long) Memory.getInt(content + VectorLayout.RANGE) << 32
                        | (Memory.getInt(content + VectorLayout.LENGTH) & 0xFFFF_FFFFL));
    }

    @Override
    public void writeEnd(RdbOutput to) {
        to.length(ModuleData.END);
    }

    @Override
    public void copyParts(Values values, int ref, int copyRef, long copyEntry) {
        values.vectorSets().open(ref).copyTo(copyRef);
    }

    private static void number(RdbOutput to, long number) {
        to.length(ModuleData.UNSIGNED);
        to.length(number);
    }

    private static void string(RdbOutput to, long address, int bytes) {
        to.length(ModuleData.STRING);
        to.string(address, bytes);
    }

    @Override
    public boolean load(LoadTarget to, ValueSlice.OfVectorSet slice) {
        boolean first = to.isNew();
        VectorSetValue set = to.open(to.values.vectorSets());
        return to.values.vectorSetBuilder().add(set, slice.elements(), first);
    }
}
