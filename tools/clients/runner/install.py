# SPDX-License-Identifier: Apache-2.0
"""Installs the libraries, in the versions that the lock files name, below the folder for what is built."""

import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

SOURCES = Path(__file__).parents[1]
ROOT = SOURCES.parents[1]
TARGET = ROOT / "target/clients"
LOCKS = {"js": "package-lock.json", "python": "requirements.txt", "go": "go.sum"}
NEEDED = {
    "js": ("npm", "Node.js 20 with npm; Debian: nodejs npm"),
    "python": ("python3", "Python 3.11 with venv; Debian: python3-venv"),
    "go": ("go", "Go 1.24; Debian: golang-go"),
    "ruby": ("sidekiq", "Sidekiq; Debian: ruby-sidekiq"),
    "java": ("mvn", "Maven; bin/dev tools"),
}


def install(language):
    """Copies the programs and installs what they use, unless just these versions are there. Returns the folder to run them in."""
    tool, package = NEEDED[language]
    if not shutil.which(tool):
        sys.exit(f"bin/dev clients: {tool} is missing ({package}); --only NAME runs programs that do not need it")
    folder = TARGET / language
    shutil.copytree(SOURCES / language, folder, dirs_exist_ok=True, ignore=shutil.ignore_patterns("__pycache__", "node_modules"))
    if language not in LOCKS:
        return folder
    lock = (SOURCES / language / LOCKS[language]).read_text()
    installed = folder / "installed"
    if not installed.exists() or installed.read_text() != lock:
        print(f"installing the libraries for {language} into {folder.relative_to(ROOT)} ...", flush=True)
        installed.unlink(missing_ok=True)
        if language == "js":
            run(folder, "npm", "ci", "--no-audit", "--no-fund")
        elif language == "python":
            run(folder, "python3", "-m", "venv", "--clear", "venv")
            run(folder, "venv/bin/pip", "install", "--disable-pip-version-check", "-r", "requirements.txt")
    if language == "go":
        # Go itself knows what has changed.
        run(folder, "go", "build", "-o", "clients", ".")
    installed.write_text(lock)
    return folder


def run(folder, *command):
    done = subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if done.returncode:
        sys.exit(f"bin/dev clients: this failed in {folder}: {' '.join(command)}\n{done.stdout}")


def version(program):
    """The version of a program's library, from the lock file."""
    if program.language == "ruby":
        return subprocess.run(["sidekiq", "--version"], capture_output=True, text=True, check=True).stdout.split()[1]
    if program.language == "java":
        return re.search(rf"<{program.package}.version>([\d.]+\d)", (ROOT / "pom.xml").read_text())[1]
    if program.language == "js":
        packages = json.loads((SOURCES / "js/package-lock.json").read_text())["packages"]
        return packages[f"node_modules/{program.package}"]["version"]
    file, separator = ("python/requirements.txt", "==") if program.language == "python" else ("go/go.mod", " v")
    return re.search(rf"^\s*{re.escape(program.package)}{separator}(\S+)", (SOURCES / file).read_text(), re.M)[1]
