# SPDX-License-Identifier: Apache-2.0
"""Installs the libraries, in the versions that the lock files name, below the folder for what is built."""

import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import urllib.request
from pathlib import Path

SOURCES = Path(__file__).parents[1]
ROOT = SOURCES.parents[1]
TARGET = ROOT / "target/clients"
LOCKS = {"js": "package-lock.json", "python": "requirements.txt", "go": "go.sum"}
NEEDED = {
    "js": ("npm", "Node.js 26 with npm; nodejs.org"),
    "python": ("python3", "Python 3.15 with venv; python.org"),
    "go": ("go", "Go 1.27; go.dev"),
    "ruby": ("sidekiq", "Sidekiq; Debian: ruby-sidekiq"),
    "java": ("mvn", "Maven; bin/dev tools"),
    "php": ("php", "PHP with phpredis; Debian: php-cli php-redis"),
}
# Libraries without native code from Debian 13, by language: the package's file, and its SHA-256.
DEBIAN = {
    "php": ("p/php-nrk-predis/php-predis_2.4.0-1_all.deb", "a551b00f34e0d5fdee2cb6be9aeca36ea553dddbf685b7d561db425ea88a33d3"),
    "ruby": ("r/ruby-redis-client/ruby-redis-client_0.22.2-1.1_all.deb", "79abea35b26fcbddd01dcebe73523f24e2bb1286498f1c9896d4838bf13f5d99"),
}


def install(language):
    """Copies the programs and installs what they use, unless just these versions are there. Returns the folder to run them in."""
    tool, package = NEEDED[language]
    if not shutil.which(tool):
        sys.exit(f"bin/dev clients: {tool} is missing ({package}); --only NAME runs programs that do not need it")
    folder = TARGET / language
    shutil.copytree(SOURCES / language, folder, dirs_exist_ok=True, ignore=shutil.ignore_patterns("__pycache__", "node_modules", "target"))
    if language in DEBIAN:
        unpack(folder, *DEBIAN[language])
    if language == "java":
        os.environ["DUNLIN_ROOT"] = str(ROOT)
        run(folder, "./run", "--build")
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


def unpack(folder: Path, path: str, sha256: str) -> None:
    package = folder / Path(path).name
    if not package.exists():
        with urllib.request.urlopen(f"http://deb.debian.org/debian/pool/main/{path}", timeout=60) as response:
            content = response.read()
        if hashlib.sha256(content).hexdigest() != sha256:
            sys.exit(f"bin/dev clients: {package.name} does not have the expected checksum")
        package.write_bytes(content)
    run(folder, "dpkg-deb", "--extract", package.name, "unpacked")


def run(folder, *command):
    done = subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if done.returncode:
        sys.exit(f"bin/dev clients: this failed in {folder}: {' '.join(command)}\n{done.stdout}")


def version(program):
    """The version of a program's library, from the lock file."""
    if program.language in DEBIAN and (packaged := re.search(rf"/{program.package}_([\d.]+)", DEBIAN[program.language][0])):
        return packaged[1]
    if program.language == "php":
        return subprocess.run(["php", "-r", "echo phpversion('redis');"], capture_output=True, text=True, check=True).stdout
    if program.language == "ruby":
        return subprocess.run(["sidekiq", "--version"], capture_output=True, text=True, check=True).stdout.split()[1]
    if program.language == "java":
        return re.search(rf"<{program.package}.version>([\d.]+\d)", (SOURCES / "java/pom.xml").read_text())[1]
    if program.language == "js":
        packages = json.loads((SOURCES / "js/package-lock.json").read_text())["packages"]
        return packages[f"node_modules/{program.package}"]["version"]
    file, separator = ("python/requirements.txt", "==") if program.language == "python" else ("go/go.mod", " v")
    return re.search(rf"^\s*{re.escape(program.package)}{separator}(\S+)", (SOURCES / file).read_text(), re.M)[1]
