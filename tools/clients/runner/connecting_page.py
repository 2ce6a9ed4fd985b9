# SPDX-License-Identifier: Apache-2.0
"""Fails unless docs/applications/connecting.md prints the examples as they are in their files. --write updates the page."""

import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
PAGE = ROOT / "docs/applications/connecting.md"
SOURCES = {
    "java": "tools/clients/java/src/main/java/dev/dunlin/clients/Connecting.java",
    "ts": "examples/recipes/connecting/main.ts",
    "python": "tools/clients/python/connecting.py",
    "go": "tools/clients/go/connecting/main.go",
}

def with_examples(page: str) -> str:
    for language, path in SOURCES.items():
        # A file's header ends with the line that names the page.
        _, code = re.split(r"docs/applications/connecting\.md.*\n+", (ROOT / path).read_text())
        before, after = re.split(rf"```{language}\n.*?```", page, flags=re.S)
        page = f"{before}```{language}\n{code}```{after}"
    return page

if sys.argv[1:] == ["--write"]:
    PAGE.write_text(with_examples(PAGE.read_text()))
elif PAGE.read_text() != with_examples(PAGE.read_text()):
    sys.exit(f"docs/applications/connecting.md differs from the examples' files; run: python3 {sys.argv[0]} --write")
