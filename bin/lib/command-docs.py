#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Writes node's command-docs.txt from three running servers and from command-docs.own.

Usage: bin/lib/command-docs.py REDIS_8_PORT VALKEY_PORT REDIS_7_0_PORT

Redis 8 gives only facts: syntax, versions, groups and tips. Its licence does not allow us to copy
its texts. They come from command-docs.own, or else from Valkey or Redis 7.0 (BSD licence).
"""
import pathlib
import socket
import sys

HERE = pathlib.Path(__file__).parent
TARGET = HERE.parents[1] / "node/src/main/resources/dev/dunlin/node/command/docs/command-docs.txt"
HEAD = [
    "# Written by bin/lib/command-docs.py. For the licence of the texts, see command-docs-LICENSE.txt.",
    "# =command   -tip   ?index:notes of that key specification   then the documentation as a tree in RESP3's types,",
    "# an element a line: %pairs  *elements  ~elements  $string  +status  :integer",
]
FIELDS = ["summary", "since", "group", "complexity", "module", "doc_flags", "deprecated_since", "replaced_by", "history", "arguments"]
TEXTS = ["summary", "complexity", "replaced_by", "history"]
# A node has Valkey's options for these commands, which include those of Redis.
VALKEY_SYNTAX = {
    "bgsave", "client|kill", "client|list", "cluster|replicate", "cluster|setslot", "geosearch", "geosearchstore", "hsetex", "shutdown", "zscan",
}
# Options of Redis 8.10 that the servers do not have yet. They follow COUNT.
LATER_OPTIONS = dict.fromkeys(["xread", "xreadgroup"], "[ MAXCOUNT=maxcount:integer ] [ MAXSIZE=maxsize:integer ]")
# The version numbers of Redis and Valkey mean the same up to this one.
LAST_COMMON_VERSION = (7, 2, 4)


class Status(str):
    """A simple string of RESP."""


class Members(list):
    """A set of RESP, in the order of the reply."""


class Server:
    """The rows of COMMAND and the entries of COMMAND DOCS, by the name of each command and subcommand."""

    def __init__(self, port):
        self.rows = {}
        self.docs = {}
        with socket.create_connection(("127.0.0.1", port)) as connection, connection.makefile("rb") as replies:
            connection.sendall(b"HELLO 3\r\nCOMMAND\r\nCOMMAND DOCS\r\n")
            read(replies)
            self.add_rows(read(replies))
            self.add_docs(read(replies))

    def add_rows(self, rows):
        for row in rows:
            self.rows[row[0].lower()] = row
            self.add_rows(row[9])

    def add_docs(self, docs):
        for name, entry in docs.items():
            self.add_docs(entry.pop("subcommands", {}))
            self.docs[name.lower()] = entry


def read(replies):
    line = replies.readline()[:-2].decode()
    kind, rest = line[0], line[1:]
    if kind == "$":
        return replies.read(int(rest) + 2)[:-2].decode()
    if kind == "%":
        return {read(replies): read(replies) for _ in range(int(rest))}
    if kind in "*~":
        elements = [read(replies) for _ in range(int(rest))]
        return Members(elements) if kind == "~" else elements
    return int(rest) if kind == ":" else Status(rest)


def lines(value):
    if isinstance(value, dict):
        yield f"%{len(value)}"
        for name, field in value.items():
            yield f"${name}"
            yield from lines(field)
    elif isinstance(value, list):
        yield f"{'~' if isinstance(value, Members) else '*'}{len(value)}"
        for element in value:
            yield from lines(element)
    else:
        yield f"{':' if isinstance(value, int) else '+' if isinstance(value, Status) else '$'}{value}"


def parse_word(word):
    if word.isupper():
        return {"name": word.lower(), "type": "pure-token", "display_text": word.lower(), "token": word}
    token, _, rest = word.rpartition("=")
    name, _, kind = rest.partition(":")
    argument = {"name": name, "type": kind or ("key" if name == "key" else "string"), "display_text": name}
    if argument["type"] == "key":
        argument["key_spec_index"] = 1 if name == "target" else 0
    if token:
        argument["token"] = token
    return argument


def group(kind, arguments):
    if len(arguments) == 1:
        return arguments[0]
    return {"name": f"{arguments[0]['name']}-{kind}", "type": kind, "arguments": arguments}


def parse_alternatives(words):
    """Reads words up to a closing bracket. Returns the arguments of each alternative."""
    alternatives = [[]]
    for word in words:
        if word in ("]", "}", ")"):
            break
        if word == "|":
            alternatives.append([])
        elif word in ("[", "{", "("):
            argument = group("oneof", [group("block", each) for each in parse_alternatives(words)])
            if word != "(":
                argument.setdefault("flags", Members()).append(Status("optional" if word == "[" else "multiple"))
            alternatives[-1].append(argument)
        else:
            alternatives[-1].append(parse_word(word))
    return alternatives


def own_docs():
    docs = {}
    facts = {}
    for line in (HERE / "command-docs.own").read_text().splitlines():
        if line.startswith("@"):
            facts = dict(zip(["group", "since", "module"], line[1:].split()))
        elif line and not line.startswith("#"):
            name, _, rest = line.partition(": ")
            summary, has_syntax, syntax = rest.partition(" ::")
            docs[name] = {"summary": summary}
            if has_syntax:
                docs[name].update(facts, arguments=parse_alternatives(iter(syntax.split()))[0])
    return docs


def without_texts(arguments):
    """Returns arguments without their summaries."""
    return [
        {name: without_texts(field) if name == "arguments" else field for name, field in argument.items() if name != "summary"}
        for argument in arguments
    ]


def entry(name, own, redis, valkey, old):
    facts = redis.docs.get(name) or valkey.docs.get(name, {})
    fields = {field: value for field, value in facts.items() if field not in TEXTS}
    for source in (old, valkey):
        fields.update((field, value) for field, value in source.docs.get(name, {}).items() if field in TEXTS)
    if "deprecated_since" not in fields:
        fields.pop("replaced_by", None)
    fields["history"] = Members(
        change for change in fields.get("history", []) if tuple(map(int, change[0].split("."))) <= LAST_COMMON_VERSION
    )
    fields["arguments"] = without_texts((valkey.docs[name] if name in VALKEY_SYNTAX else facts).get("arguments", []))
    if name in LATER_OPTIONS:
        after = [argument["name"] for argument in fields["arguments"]].index("count") + 1
        fields["arguments"][after:after] = parse_alternatives(iter(LATER_OPTIONS[name].split()))[0]
    fields.update(own.get(name, {}))
    if "summary" not in fields:
        sys.exit(f"command-docs.own needs a summary for {name}")
    return {field: fields[field] for field in FIELDS if fields.get(field)}


def tips_and_notes(name, redis, valkey):
    row = redis.rows.get(name) or valkey.rows.get(name)
    if row:
        yield from (f"-{tip}" for tip in row[7])
    if name in valkey.rows:
        yield from (f"?{index}:{spec['notes']}" for index, spec in enumerate(valkey.rows[name][8]) if "notes" in spec)


def main():
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    redis, valkey, old = (Server(int(port)) for port in sys.argv[1:])
    own = own_docs()
    out = list(HEAD)
    for name in sorted({*own, *redis.docs, *valkey.docs}):
        out.append(f"={name}")
        out.extend(tips_and_notes(name, redis, valkey))
        out.extend(lines(entry(name, own, redis, valkey, old)))
    TARGET.write_text("\n".join(out) + "\n")


main()
