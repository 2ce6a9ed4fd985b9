// SPDX-License-Identifier: Apache-2.0
/// Small codecs that the formats share. All work on bytes in memory, without I/O.
///
/// [Crc64] and [Lzf] are the checksum and the compression of RDB files. [IntegerText] converts between integers and their
/// decimal text. [ConfigWords] splits and quotes the lines of redis.conf and of an AOF manifest.
@NullMarked
package dev.dunlin.formats.codec;

import org.jspecify.annotations.NullMarked;
