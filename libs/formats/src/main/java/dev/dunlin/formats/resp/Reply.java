// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.resp;

import java.nio.charset.Charset;
import java.util.List;

/// A reply in RESP2. The text of a line has one char per byte.
public sealed interface Reply {
    /// {@return the first line of the reply, with its type and without its line end}
    String line();

    /// A simple string, such as `OK`.
    record Status(String text) implements Reply {
        @Override
        public String line() {
            return "+" + text;
        }
    }

    /// An error. Its text begins with the error's code.
    record Failure(String text) implements Reply {
        @Override
        public String line() {
            return "-" + text;
        }
    }

    /// An integer.
    record Int(long value) implements Reply {
        @Override
        public String line() {
            return ":" + value;
        }
    }

    /// A bulk string.
    record Bulk(byte[] bytes) implements Reply {
        public String text(Charset charset) {
            return new String(bytes, charset);
        }

        @Override
        public String line() {
            return "$" + bytes.length;
        }
    }

    /// An array.
    record Array(List<Reply> items) implements Reply {
        @Override
        public String line() {
            return "*" + items.size();
        }
    }

    /// Nil in place of a bulk string.
    record NilBulk() implements Reply {
        @Override
        public String line() {
            return "$-1";
        }
    }

    /// Nil in place of an array.
    record NilArray() implements Reply {
        @Override
        public String line() {
            return "*-1";
        }
    }
}
